// SPDX-License-Identifier: MPL-2.0
// Warnings about supported settings that do not fit the rest of their block: `path` in a check of type "tcp",
// or `change_mode` of an identity that is never renewed. They are a part of warnings().
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

std::vector<std::string> unfit_settings(const TaskGroup& group);

}  // namespace core::model
