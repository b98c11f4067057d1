// SPDX-License-Identifier: MPL-2.0
#include "core/client/alloc_setup.h"

#include <format>

#include "core/client/csi/mounts.h"

namespace core::client {
namespace {

// A plugin has a minute for a volume. After the last look the tasks are started, and fail.
constexpr Duration kVolumeLookEvery = 100ms;
constexpr unsigned kVolumeLooksQuiet = 30, kVolumeLooks = 900;

}  // namespace

bool asks_for_network(const model::Allocation& alloc) {
  if (alloc.shared->networks.empty()) return false;
  const auto& network = alloc.shared->networks.front();
  return !network.is_host() || network.dns.filled();
}

AllocSetup::Output AllocSetup::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

void AllocSetup::on(const Prepare& in) {
  const auto& alloc = in.order.alloc;
  auto& entry = allocs_[alloc->id];
  ASSERT(entry.alloc == nullptr);
  entry.alloc = alloc;
  entry.lacks_volumes = in.lacks_volumes;
  entry.migrates = in.order.inherits && !in.previous_is_here && group_of(*alloc)->ephemeral_disk->migrate;
  if (entry.migrates) {
    entry.survivors = in.order.survivors;
    return enter(entry, Stage::building);
  }
  enter(entry, in.order.inherits && in.previous_is_here ? Stage::inheriting : Stage::building,
        in.order.survivors);
}

void AllocSetup::on(const Stopping& in) {
  auto& entry = allocs_[in.alloc];
  if (!std::exchange(entry.stopping, true) && entry.stage == Stage::mounting)
    out_.abort_mounts.push_back(in.alloc);
  entry.wants_data = in.hands_data_on;
  if (!entry.wants_data && waits_.pending(in.alloc) && !waits_.in_call(in.alloc)) {
    waits_.clear(in.alloc);
    advance(entry);
  }
}

void AllocSetup::on(const ReleaseAlloc& in) {
  ASSERT(!waits_.in_call(in.alloc));
  waits_.clear(in.alloc);
  allocs_.erase(in.alloc);
  out_.release.push_back(in.alloc);
}

// The volumes of a stopping allocation are asked for all the same: those that an earlier agent has mounted
// are answered at once, and its poststop tasks need them.
void AllocSetup::enter(Entry& entry, Stage stage, std::vector<AllocId> survivors) {
  entry.stage = stage;
  waits_.call(entry.alloc->id, Request{stage, entry.alloc, std::move(survivors)});
  if (stage == Stage::mounting && entry.stopping) out_.abort_mounts.push_back(entry.alloc->id);
}

void AllocSetup::on(const Replied& in) {
  const auto id = waits_.take_caller(in.call);
  ASSERT(id);
  auto& entry = allocs_.at(*id);
  if (entry.stage == Stage::migrating) return on_copied(entry, in);
  if (entry.stage == Stage::awaiting) return on_looked(entry, in);
  if (!in.result.ok()) return finish(entry, in.result.error());
  if (entry.stage == Stage::clearing && entry.wants_data && !entry.failure.empty())
    return waits_.until(*id, now_ + entry.retry.next());
  advance(entry);
}

void AllocSetup::on(const Woke&) {
  for (const auto& id : waits_.take_due(now_)) {
    auto& entry = allocs_.at(id);
    enter(entry, entry.stage == Stage::awaiting ? Stage::awaiting : Stage::migrating);
  }
}

void AllocSetup::on_looked(Entry& entry, const Replied& in) {
  if (in.result.ok() || entry.stopping || ++entry.volume_looks == kVolumeLooks) return advance(entry);
  if (entry.volume_looks == kVolumeLooksQuiet)
    out_.remarks.push_back({{entry.alloc->id, ""}, "Waiting", in.result.error().detail});
  waits_.until(entry.alloc->id, now_ + kVolumeLookEvery);
}

void AllocSetup::on_copied(Entry& entry, const Replied& in) {
  const auto& previous = entry.alloc->previous_allocation->text;
  const auto failed_before = std::exchange(entry.failure, {});
  if (in.result.ok()) {
    entry.note = std::format("Migrated the data of allocation {}", previous);
    return advance(entry);
  }
  const auto& error = in.result.error();
  LOG(log_, warn, "cannot migrate the previous allocation's data", {"alloc_id", entry.alloc->id},
      {"error", error});
  if (error.code == Errc::not_found && !entry.survivors.empty()) {
    entry.note =
        std::format("Starting with what allocation {} has left, without the data of allocation {}: {}",
                    entry.survivors.back().text, previous, error.detail);
    return enter(entry, Stage::clearing, entry.survivors);
  }
  if (error.code == Errc::not_found) {
    entry.note = std::format("Starting without the data of allocation {}: {}", previous, error.detail);
  } else {
    entry.failure =
        std::format("Cannot copy the data of allocation {}, trying again: {}", previous, error.detail);
    if (entry.failure != failed_before)
      out_.remarks.push_back({{entry.alloc->id, ""}, "Waiting", entry.failure});
  }
  enter(entry, Stage::clearing);
}

void AllocSetup::advance(Entry& entry) {
  if (entry.stage < Stage::migrating && entry.migrates) return enter(entry, Stage::migrating);
  if (entry.stage < Stage::connecting && asks_for_network(*entry.alloc))
    return enter(entry, Stage::connecting);
  if (entry.stage < Stage::mounting && csi::asks_for_volumes(*entry.alloc))
    return enter(entry, Stage::mounting);
  if (entry.stage < Stage::awaiting && entry.lacks_volumes) return enter(entry, Stage::awaiting);
  finish(entry, ok_status());
}

void AllocSetup::finish(const Entry& entry, Status status) {
  out_.prepared.push_back({entry.alloc->id, std::move(status), entry.note});
  allocs_.erase(out_.prepared.back().alloc);
}

}  // namespace core::client
