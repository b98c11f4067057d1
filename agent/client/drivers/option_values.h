// SPDX-License-Identifier: MPL-2.0
// Checks the values in the `config` block of a process driver's task without a node.
#pragma once

#include "core/base/result.h"
#include "core/model/job/task.h"

namespace agent::client {

// Fails if every node would refuse the block; the error quotes the option first. Values with ${...} and tasks
// of other drivers pass. REQUIRES: the block has only options that option_names() lists.
core::Status check_option_values(const core::model::Task& task);

}  // namespace agent::client
