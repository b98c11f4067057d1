// SPDX-License-Identifier: MPL-2.0
// Keeps the mounted attachments of running tasks at the revisions of their allocation, which an update in
// place can change (core/model/job/derived/revisions.h).
//
//   started, or other revisions ─> Recalling ── not on this node ─> Fetching ─> Placing ─> Idle
//                                      └────────────────────────────────────────────────────^
//
// Every task passes through this once, because an earlier agent may have ended during a delivery. A step that
// fails is followed by a new attempt, for as long as the task runs.
#pragma once

#include <map>

#include "core/client/hooks/context.h"

namespace core::client::hooks {

class Deliveries {
 public:
  explicit Deliveries(Context& context) : context_(context), waits_(context.outbox) {}

  void started(const TaskId& task, const model::AllocPtr& alloc);
  void updated(const model::AllocPtr& alloc);
  void forget(const TaskId& task);

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return tasks_.empty() && waits_.empty(); }

 private:
  enum class State { idle, recalling, fetching, placing };
  struct Entry {
    model::AllocPtr alloc;           // the newest
    model::AllocPtr attempted = {};  // of the current or last attempt
    State state = State::idle;
    Backoff retry{500ms, 30s};
  };

  void begin(const TaskId& task, Entry& entry);
  void finish(const TaskId& task, Entry& entry, const Status& outcome);

  Context& context_;
  std::map<TaskId, Entry> tasks_;
  Waits<TaskId, Request> waits_;
};

}  // namespace core::client::hooks
