// SPDX-License-Identifier: MPL-2.0
// Ties the tasks of a job to the pushed images that they name.
#pragma once

#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::model {

// Empty if the name stands for no pushed image.
std::string pushed_digest_for(const std::string& image, const std::string& ns, const StateView& view);
// Sets Task::pushed_image from the present names of the job's namespace, unless the task comes with the value
// that it is stored with. Returns warnings.
std::vector<std::string> pin_images(Job& job, const StateView& view);

}  // namespace core::model
