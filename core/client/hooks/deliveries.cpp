// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/deliveries.h"

#include "core/client/hooks/attachments.h"
#include "core/model/job/derived/revisions.h"

namespace core::client::hooks {
namespace {

model::Revisions revisions_to_deliver(const model::Allocation& alloc, const TaskId& task) {
  const auto* spec = task_of(alloc, task.task);
  return spec == nullptr ? model::Revisions() : model::mounted_revisions(*spec);
}

}  // namespace

void Deliveries::started(const TaskId& task, const model::AllocPtr& alloc) {
  forget(task);
  if (!revisions_to_deliver(*alloc, task).empty()) begin(task, tasks_[task] = Entry{alloc});
}

// An attempt that is under way runs to its end, so that two never write at once.
void Deliveries::updated(const model::AllocPtr& alloc) {
  for (auto it = tasks_.lower_bound({alloc->id, ""}); it != tasks_.end() && it->first.alloc == alloc->id;
       ++it) {
    auto& [task, entry] = *it;
    if (entry.alloc == alloc || alloc->server_terminal() || task_of(*alloc, task.task) == nullptr) continue;
    entry.alloc = alloc;
    if (entry.state == State::idle &&
        revisions_to_deliver(*alloc, task) != revisions_to_deliver(*entry.attempted, task))
      begin(task, entry);
  }
}

void Deliveries::forget(const TaskId& task) {
  tasks_.erase(task);
  waits_.clear(task);
}

void Deliveries::begin(const TaskId& task, Entry& entry) {
  entry.state = State::recalling;
  entry.attempted = entry.alloc;
  waits_.call(task, PlaceAttachments{task, entry.attempted, std::nullopt, true});
}

void Deliveries::on_reply(const Replied& reply) {
  const auto task = waits_.take_caller(reply.call);
  if (!task) return;
  auto& entry = tasks_.at(*task);
  if (entry.state == State::recalling && !reply.result.ok() && reply.result.error().code == Errc::not_found) {
    entry.state = State::fetching;
    return waits_.call(*task, FetchAttachments{*task});
  }
  if (entry.state == State::fetching && reply.result.ok()) {
    entry.state = State::placing;
    return waits_.call(
        *task, PlaceAttachments{*task, entry.attempted, *reply.as<model::AttachmentContents>(), true});
  }
  finish(*task, entry, reply.result.ok() ? ok_status() : Status(reply.result.error()));
}

void Deliveries::finish(const TaskId& task, Entry& entry, const Status& outcome) {
  const bool fetched = std::exchange(entry.state, State::idle) == State::placing;
  if (outcome.ok() && (fetched || entry.retry.failures() > 0))
    context_.emit(task, kAttachmentEvent, "The mounted files were updated in place");
  if (revisions_to_deliver(*entry.alloc, task) != revisions_to_deliver(*entry.attempted, task))
    return begin(task, entry);
  if (outcome.ok()) return entry.retry.reset();
  waits_.until(task, context_.retry_at(entry.retry));
  if (entry.retry.failures() == 3)
    context_.emit(task, kAttachmentEvent, "Cannot update the mounted files: " + outcome.error().detail);
}

void Deliveries::wake() {
  for (const auto& task : waits_.take_due(context_.now.at)) begin(task, tasks_.at(task));
}

}  // namespace core::client::hooks
