// SPDX-License-Identifier: MPL-2.0
// What a client does when the servers have restored a snapshot.
//
// An allocation that the restored state does not have is a *stray*. It is stopped as by `job stop`, and its
// directories stay. Its sticky disk goes to the next allocation of its name that starts on this node; until
// then only a user's request removes it. When all strays have ended and are unmounted, the heartbeats say so,
// and the servers let other nodes start (core/model/settings/restore_roll.h).
//
// Both facts are in this node's copy of the allocation, so they outlast the agent: a stray is stopped
// and has no index of the servers, and it has a next_allocation once it has handed its disk on.
#include <algorithm>

#include "core/client/client.h"
#include "core/client/csi/mounts.h"
#include "core/client/disks/local_data.h"

namespace core::client {
namespace {

// A stray without a process is waited for this long. Its poststop task may wait for a secret that the servers
// do not give to an unknown allocation, and its storage plugin may be gone.
constexpr Duration kStrayPatience = 2min;

template <class Wanted>
bool has_task(const model::Allocation& alloc, Wanted wanted) {
  const auto* group = group_of(alloc);
  return group != nullptr && std::ranges::any_of(group->tasks, wanted);
}

bool has_any_process(const AllocRunner& runner) {
  return has_task(*runner.alloc(), [&](const model::Task& task) {
    const auto* one = runner.task(task.name);
    return one != nullptr && one->has_process();
  });
}

WallTime last_end(const AllocRunner& runner) {
  WallTime end;
  runner.each_task([&](const std::string&, const model::TaskState& state) {
    if (state.started_at.at.set()) end = std::max(end, state.finished_at.at);
  });
  return end;
}

}  // namespace

bool Client::keeps_data(const model::Allocation& alloc) { return is_stray_with_data(alloc); }

void Client::rewrite(AllocRunner& runner, model::Allocation alloc, Now now, Output& out) {
  const auto copy = std::make_shared<const model::Allocation>(std::move(alloc));
  out.save.records.push_back(AllocSaved{copy});
  runner.update(copy, now, out.save.then);
  dead_.erase(copy->id);  // look_at() adds it again, as what it is now
  touch(copy->id);
}

void Client::stop_stray(AllocRunner& runner, Now now, Output& out) {
  if (is_stray(*runner.alloc())) return;
  auto alloc = *runner.alloc();
  LOG(log_, info, "allocation is not in the restored snapshot; its data is kept", {"alloc", alloc.id});
  alloc.desired_status = model::DesiredStatus::stop;
  alloc.desired_description = std::string("alloc is not in the restored snapshot");
  alloc.alloc_modify_index = {};
  alloc.next_allocation = AllocId{};
  rewrite(runner, std::move(alloc), now, out);
  order_.on_change();
}

// A restore gives every allocation that it keeps a new index.
bool Client::dropped_by_restore(const AllocRunner& runner) const {
  return runner.alloc()->alloc_modify_index < epoch_ && !assignments_.listed(runner.alloc()->id) &&
         !runner.removing();
}

// Whether an allocation that the restored state does not want may still write.
bool Client::lingers(AllocRunner& runner, Now now, Output& out) {
  const auto id = runner.alloc()->id;
  if (runner.done() && !mounted_.contains(id)) return false;
  if (has_any_process(runner)) {
    idle_since_.erase(id);
    return true;
  }
  const auto until = idle_since_.try_emplace(id, now.at).first->second + kStrayPatience;
  if (now.at < until) {
    restore_at_ = earlier(restore_at_, until);
    return true;
  }
  if (!runner.done() && runner.stopping()) {
    runner.skip_poststop(now, out.save.then);
    touch(id);
  }
  return !runner.done();
}

// A disk that cannot be read does not hold up the other nodes for ever.
bool Client::awaits_copies(Now now) {
  if (copies_reported_.value_or(epoch_) == epoch_) return false;
  if (!copies_awaited_until_) copies_awaited_until_ = now.at + kStrayPatience;
  if (now.at < *copies_awaited_until_) restore_at_ = copies_awaited_until_;
  return now.at < *copies_awaited_until_;
}

void Client::follow_restore(Now now, Output& out) {
  restore_at_.reset();
  if (contact_.settled() == epoch_) return;
  bool busy = awaits_copies(now), mounts = false;
  std::vector<AllocRunner*> plugins;  // they are stopped last
  for (auto& [id, runner] : allocs_) {
    const auto alloc = runner.alloc();
    if (alloc->create_index >= epoch_) continue;
    const bool dropped = dropped_by_restore(runner);
    if (dropped && csi::is_storage_plugin(*alloc))
      plugins.push_back(&runner);
    else if (dropped)
      stop_stray(runner, now, out);
    if (assignments_.listed(id) && !alloc->server_terminal()) {
      busy |= !runner.done() && alloc->alloc_modify_index < epoch_;  // it is being fetched
    } else if (lingers(runner, now, out)) {
      busy = true;
      mounts |= csi::asks_for_volumes(*alloc) && !csi::is_storage_plugin(*alloc);
    }
  }
  if (!mounts)
    for (auto* runner : plugins) stop_stray(*runner, now, out);
  if (busy) return;
  idle_since_.clear();
  copies_awaited_until_.reset();
  contact_.on_settled(epoch_, now);
}

// A task that was lost with its machine starts again once the servers confirm its allocation. After a restore
// it may be running elsewhere.
bool Client::confirm(AllocRunner& runner, Now now, Output& out) {
  const auto& id = runner.alloc()->id;
  const auto* held = order_.held_by_restore(id);
  if (held == nullptr) return runner.confirm(now, out.save.then);
  if (order_.holds(id) || runner.done() || has_any_process(runner)) return false;
  bool told = false;
  runner.each_task([&](const std::string&, const model::TaskState& state) {
    told |= !state.events.empty() && state.events.back().display_message == *held;
  });
  if (!told) runner.on_task(TaskRemark{{id, ""}, "Waiting", *held}, now, out.save.then);
  return !told;
}

// The ended allocations on this node that may have newer data than `alloc`, oldest first.
std::vector<AllocId> Client::survivors_for(const model::Allocation& alloc) const {
  std::vector<AllocId> out;
  if (!has_sticky_disk(alloc)) return out;
  const bool restored = alloc.create_index < epoch_;
  const auto* previous = this->alloc(*alloc.previous_allocation);
  // A predecessor that was stopped before it began may not have taken the data from its own.
  for (const auto* at = previous;
       !restored && at != nullptr && at->inherits() && out.size() < allocs_.size();) {
    at = this->alloc(*at->alloc()->previous_allocation);
    if (at != nullptr && at->done() && !at->removing()) out.insert(out.begin(), at->alloc()->id);
  }
  if (epoch_ == Index{}) return out;
  const auto previous_end = previous != nullptr ? last_end(*previous) : WallTime{};
  // Its predecessors have data only if they ran again, after the restore of an even older snapshot.
  for (; restored && previous != nullptr && previous->done() && has_sticky_disk(*previous->alloc()) &&
         out.size() < allocs_.size();
       previous = this->alloc(*previous->alloc()->previous_allocation))
    if (previous->begun() || !this->alloc(alloc.id)->begun()) out.insert(out.begin(), previous->alloc()->id);
  // A stray takes the data of its predecessor also if it never starts a task.
  const auto succeeds_previous = [&](const AllocRunner* at) {
    for (auto left = allocs_.size(); at != nullptr && left > 0; --left) {
      at = this->alloc(*at->alloc()->previous_allocation);
      if (at != nullptr && at->alloc()->id == *alloc.previous_allocation) return true;
    }
    return false;
  };
  std::map<Index, AllocId> strays;
  for (const auto& [id, runner] : allocs_) {
    const auto& other = *runner.alloc();
    if (keeps_data(other) && runner.done() && !runner.removing() && other.ns == alloc.ns &&
        other.name == alloc.name && (!restored || other.create_index > alloc.create_index) &&
        (restored || last_end(runner) >= previous_end || succeeds_previous(&runner)))
      strays.emplace(other.create_index, id);
  }
  for (const auto& [index, id] : strays) out.push_back(id);
  return out;
}

void Client::begin_fresh(AllocRunner& runner, Now now, Output& out) {
  const auto first = out.save.then.size();
  runner.begin(now, out.save.then, survivors_for(*runner.alloc()));
  auto* prepare = first < out.save.then.size() ? std::get_if<PrepareAlloc>(&out.save.then[first]) : nullptr;
  if (prepare == nullptr || prepare->survivors.empty()) return;
  const auto& alloc = *prepare->alloc;
  if (prepare->inherits && !allocs_.contains(*alloc.previous_allocation)) {
    // The job may have gone on elsewhere after the restore. Then its data comes from there, and strays stay.
    if (alloc.create_index >= epoch_ && group_of(alloc)->ephemeral_disk->migrate) return;
    prepare->inherits = false;
  }
  taking_over_[alloc.id] = prepare->survivors;
}

void Client::took_over(const AllocPrepared& in, Now now, Output& out) {
  const auto taken = taking_over_.extract(in.alloc);
  if (!taken || !in.status.ok()) return;  // after a failure it is not known where the data is
  for (const auto& id : taken.mapped()) {
    auto* runner = find(id);
    if (runner == nullptr || !keeps_data(*runner->alloc())) continue;
    auto alloc = *runner->alloc();
    alloc.next_allocation = in.alloc;
    rewrite(*runner, std::move(alloc), now, out);
  }
}

void Client::on(const MountsChanged& in, Now, Output&) { mounted_ = in.allocs; }
void Client::on(const CopiesReported& in, Now, Output&) { copies_reported_ = in.epoch; }

}  // namespace core::client
