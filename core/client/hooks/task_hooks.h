// SPDX-License-Identifier: MPL-2.0
// The step function for the tokens and templates of all tasks of a node.
//
// Guarantees: a start is released only with valid tokens and with files whose leases have not ended; a
// running task is told of each new token and changed file as its change_mode says; nothing is renewed or
// watched for a task that is dead.
#pragma once

#include <map>
#include <optional>

#include "core/client/hooks/attachments.h"
#include "core/client/hooks/deliveries.h"
#include "core/client/hooks/identity_tokens.h"
#include "core/client/hooks/templates.h"

namespace core::client::hooks {

// Whether the task has anything to wait for in this stage of its start.
bool has_hooks(const model::Task& task, Stage stage);

class TaskHooks {
 public:
  using Input = hooks::Input;
  using Output = hooks::Output;
  using Wake = Woke;

  TaskHooks(Settings settings, ConditionOf condition, Rng rng, Logger logger);
  TaskHooks(const TaskHooks&) = delete;
  TaskHooks& operator=(const TaskHooks&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;
  // Nothing is held, renewed or watched.
  bool empty() const;

 private:
  void on(const Prestart& in);
  void on(const PrestartCancelled& in);
  void on(const TaskTransition& in);
  void on(const ConsulDetected& in) { sources_.set_consul(in.present); }
  void on(const VaultChecked& in) { secrets_.set_fault(in.fault); }
  void on(const PeersSilent& in) { sources_.set_silent(in.subnets); }
  void on(const AllocUpdated& in) { deliveries_.updated(in.alloc); }
  void on(const Replied& in);
  void on(const Woke&) {}
  Output without_effects(Output out);
  void settle(const TaskId& task, Output& out);
  bool is_reading_secrets(const TaskId& task, Stage stage) const {
    return stage == Stage::secrets && !secret_values_.contains(task);
  }
  std::optional<Readiness> readiness(const TaskId& task, Stage stage) const;

  Context context_;
  Attachments attachments_;
  Deliveries deliveries_;
  IdentityTokens identities_;
  VaultTokens vault_;
  VaultSecrets secrets_;
  ConsulLogins consul_;
  TemplateSources sources_;
  RestartTurns turns_;
  Templates templates_;
  std::map<TaskId, Stage> starting_;
  std::map<TaskId, Env> secret_values_;  // until the task is dead
};

}  // namespace core::client::hooks
