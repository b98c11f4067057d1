// SPDX-License-Identifier: MPL-2.0
// The conditions that the hooks find for running tasks. A failure that is mended within seconds, such as a
// variable that is deleted and written again, or an election in Vault, is not reported.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/client/io.h"
#include "core/watch/lasting.h"

namespace core::client::hooks {

class Troubles {
 public:
  // `reported`: by an earlier agent. Those that are not noted again end.
  void started(const TaskId& task, const model::Conditions& reported, Instant now);
  void exited(const TaskId& task);
  // Whether the task has this trouble now. Ignored unless it runs.
  void note(const TaskId& task, model::ConditionKind kind, std::optional<model::Condition> trouble,
            Instant now);
  // Adds the conditions that have begun or ended.
  void take_due(Instant now, std::vector<client::Input>& out);
  std::optional<Instant> due_at() const { return due_.next(); }

 private:
  struct Trouble {
    watch::Lasting lasting;
    std::optional<model::Condition> noted = {};
    bool told = false;  // what the client has of lasting.active()
  };

  std::map<TaskId, std::map<model::ConditionKind, Trouble>> running_;
  Deadlines<std::pair<TaskId, model::ConditionKind>> due_;
};

}  // namespace core::client::hooks
