// SPDX-License-Identifier: MPL-2.0
// Ties the tasks of a job to the pushed images that they name.
#pragma once

#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::server {

// Sets Task::pushed_image from the present names of the job's namespace, whatever it was. Returns warnings.
std::vector<std::string> pin_images(model::Job& job, const model::StateView& view);

}  // namespace core::server
