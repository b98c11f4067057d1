// SPDX-License-Identifier: MPL-2.0
// The rollout progress of each group of a project. One deployment covers all groups, but a command judges
// only those of the services that it selects.
#pragma once

#include <set>

#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"

namespace core::compose {

enum class Stage { waiting, created, started, healthy, exited, stopped, scheduled, failed };
// Docker Compose's word for the stage.
std::string_view stage_word(Stage stage);
inline bool is_ready(Stage stage) { return stage >= Stage::healthy && stage != Stage::failed; }

struct Progress {
  model::Job job;
  std::vector<model::Allocation> allocs = {};        // as the API lists them
  std::optional<model::Deployment> deployment = {};  // of the job's version

  Stage stage(const model::TaskGroup& group) const;
  // True if the group has not exited yet, and one of the services waits for its completion.
  bool is_awaited_by(const model::TaskGroup& group, const std::set<std::string>& services) const;
  // Whether all, or any, of the group's instances of the current job version have exited. False if there are
  // none.
  bool all_ended(const model::TaskGroup& group) const;
  bool any_ended(const model::TaskGroup& group) const;
  // The node that is down, and whose return an instance of the group waits for instead of being replaced.
  std::optional<std::string> down_node(const model::TaskGroup& group) const;
  // An allocation of any version that has failed, and still holds its place. Null if there is none.
  const model::Allocation* failed_instance(const model::TaskGroup& group) const;
  // The oldest version that still runs in the group because the update has failed.
  std::optional<std::uint64_t> surviving_version(const model::TaskGroup& group) const;
  // The allocations of the services that are still stopping, and that no other one replaces.
  std::set<AllocId> surplus(const std::set<std::string>& services) const;

 private:
  bool holds_place(const model::Allocation& alloc, const model::TaskGroup& group) const;
  std::vector<const model::Allocation*> instances(const model::TaskGroup& group) const;
};

// Whether one of the group's tasks is among the services.
bool has_service(const model::TaskGroup& group, const std::set<std::string>& services);

}  // namespace core::compose
