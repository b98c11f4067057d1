// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/context.h"

namespace core::client::hooks {

void log_failed_query(const Logger& log, const tmpl::Need& need, const Error& error) {
  LOG(log, warn, "a template's query failed; keeping the last answer", {"wants", to_text(need)},
      {"error", need.has_secret ? "not shown, because it may quote a secret" : error.detail});
}

std::vector<client::Input> change_inputs(const TaskId& task, const Keyword<model::ChangeMode>& change_mode,
                                         const std::string& signal, const char* event_type,
                                         const std::string& reason) {
  if (change_mode == model::ChangeMode::restart)
    return {RestartAsked{.alloc = task.alloc, .task = task.task, .reason = reason}};
  std::vector<client::Input> inputs{TaskRemark{.task = task, .type = event_type, .text = reason}};
  if (change_mode == model::ChangeMode::signal)
    inputs.push_back(SignalAsked{.alloc = task.alloc, .task = task.task, .signal = signal});
  return inputs;
}

}  // namespace core::client::hooks
