// SPDX-License-Identifier: MPL-2.0
// The attachments of tasks (core/model/job/attachment.h). The node keeps what it has fetched for a task, so
// that the task also restarts while no server is reached.
//
//   prestart ─> Recalling ── not on this node ─> Fetching ─> Placing ─> Ready
//                   └────────────────────────────────────────────────────^
#pragma once

#include <map>
#include <optional>
#include <variant>

#include "core/client/hooks/context.h"

namespace core::client::hooks {

inline constexpr const char* kAttachmentEvent = "Attachments";

// What the attachments without a destination add to the task's environment. Errc::not_found.
Result<Env> attached_variables(const model::Task& task, const model::AttachmentContents& contents);

class Attachments {
 public:
  explicit Attachments(Context& context) : context_(context), waits_(context.outbox) {}

  void prestart(const Prestart& in, const model::Task& spec);
  // Empty while the attachments are not in place.
  std::optional<Readiness> readiness(const TaskId& task) const;
  void forget(const TaskId& task);

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return tasks_.empty() && waits_.empty(); }

 private:
  struct Recalling {};
  struct Fetching {};
  struct Placing {};
  struct Entry {
    model::AllocPtr alloc;
    std::variant<Recalling, Fetching, Placing, Readiness> state;
    Backoff retry{500ms, 30s};
  };

  void fetch(const TaskId& task, Entry& entry);
  void on_fetched(const TaskId& task, Entry& entry, Result<model::AttachmentContents> contents);
  void finish(const TaskId& task, Entry& entry, const Result<Env>& env);

  Context& context_;
  std::map<TaskId, Entry> tasks_;
  Waits<TaskId, Request> waits_;
};

}  // namespace core::client::hooks
