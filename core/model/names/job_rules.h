// SPDX-License-Identifier: MPL-2.0
// What a job may say about a group in the cluster network.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/validation.h"

namespace core::model {

// Also refuses the keys of that mode in other networks, where they would protect nothing.
void check_cluster_mode(const TaskGroup& group, Faults& faults);
std::vector<std::string> cluster_mode_warnings(const TaskGroup& group);
// Of `allow` blocks that name a group of this job from which no connection can come.
std::vector<std::string> allow_warnings(const TaskGroup& group, const Job& job);
// Whether DNS and /etc/hosts can carry it: letters, digits, '-' and '_', with single dots between.
bool is_cluster_name(std::string_view name);

}  // namespace core::model
