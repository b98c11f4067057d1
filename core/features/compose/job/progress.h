// SPDX-License-Identifier: MPL-2.0
// How far each group of a project has come. One deployment covers all of them, but a command judges only its
// own.
#pragma once

#include <set>

#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"

namespace core::compose {

enum class Stage { waiting, created, started, healthy, exited, stopped, scheduled, failed };
// As Docker Compose says it.
std::string_view stage_word(Stage stage);
inline bool is_ready(Stage stage) { return stage >= Stage::healthy && stage != Stage::failed; }

struct Progress {
  model::Job job;
  std::vector<model::Allocation> allocs = {};        // as the API lists them
  std::optional<model::Deployment> deployment = {};  // of the job's version

  Stage stage(const model::TaskGroup& group) const;
  // Whether it still runs, and one of the services waits for its completion.
  bool is_awaited_by(const model::TaskGroup& group, const std::set<std::string>& services) const;
  // Of the instances of the job's version, and false if there are none.
  bool all_ended(const model::TaskGroup& group) const;
  bool any_ended(const model::TaskGroup& group) const;

 private:
  std::vector<const model::Allocation*> instances(const model::TaskGroup& group) const;
};

// Whether one of the group's tasks is among the services.
bool has_service(const model::TaskGroup& group, const std::set<std::string>& services);

}  // namespace core::compose
