// SPDX-License-Identifier: MPL-2.0
// The groups of its own job that a group waits for (TaskGroup::depends_on), each with the state that it has
// to reach: "db:healthy". core/sched/reconcile/awaited.h tells whether it has.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

enum class GroupState { started, healthy, complete };
constexpr std::array<std::string_view, 3> words(GroupState) { return {"started", "healthy", "complete"}; }

struct Dependency {
  std::string group;
  GroupState state = GroupState::started;
};
// Unset if the text is not "GROUP:STATE". A name may contain colons: the last one counts.
std::optional<Dependency> read_dependency(std::string_view text);

// In an evaluation's `waits_for`, a dependency has this prefix. A job's ID has no spaces.
inline constexpr std::string_view kGroupWait = "group ";
inline bool is_group_wait(std::string_view text) { return text.starts_with(kGroupWait); }

// Whether an allocation of the group has done its work when its tasks have exited successfully, although its
// job lasts.
bool may_complete(const TaskGroup& group);

// What is wrong with the dependencies of the job's groups: unknown groups, states that cannot come, cycles.
std::vector<std::string> dependency_faults(const Job& job);

}  // namespace core::model
