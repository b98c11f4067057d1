// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/standby/storage.h"

#include <algorithm>

namespace core::client::standby {
namespace {

constexpr Duration kStoragePollInterval = 100ms, kGrowthCheckInterval = 250ms;
// How long to wait for the node to create or adopt the volumes.
constexpr Duration kVolumesReadyTimeout = 30s;
// A start waits so long for the first pass, which spares the task a restart.
constexpr Duration kStartHoldTime = 30s;
const std::string kGrowth;  // the key for Grow in waits_; the other keys are ids of standbys

volumes::Names names_in(const model::VolumeStandby& standby) {
  volumes::Names out;
  for (const auto& member : standby.members) out.emplace(standby.ns, member.name);
  return out;
}

// True while a backup saves one of the volumes. restic reads the directory by its path, so it must not be
// switched then.
bool is_being_saved(const model::NodeOrders& orders, const model::VolumeStandby& standby) {
  return std::ranges::any_of(orders.backups, [&](const model::BackupOrder& order) {
    return order.run.stage == model::BackupStage::saving && standby.has_volume(order.volume.id);
  });
}

// The volumes that have a `standby` block but no standby order yet; their tasks do not start. The other
// volumes of the same job are included, since a database must not be restarted in the middle of its first
// start.
volumes::Names unplanned_volumes(const model::NodeOrders& orders, const NodeId& self) {
  volumes::Names out;
  for (const auto& listed : orders.volumes) {
    const auto& volume = listed.volume;
    const auto has_it = [&](const auto& order) {
      return order.standby.primary == self && order.standby.has_volume(volume.id);
    };
    if (!volume.standby || volume.state == model::DynamicHostVolumeState::failed ||
        std::ranges::any_of(orders.standbys, has_it))
      continue;
    out.emplace(volume.ns, volume.name);
    for (const auto& other : orders.volumes)
      if (!volume.created_by.empty() && other.volume.created_by == volume.created_by)
        out.emplace(volume.ns, other.volume.name);
  }
  return out;
}

// The standbys, and a set of its own for each other volume that has snapshots.
std::vector<model::VolumeStandby> pooled_sets(const model::NodeOrders& orders, const NodeId& self,
                                              const volumes::Names& unplanned) {
  std::vector<model::VolumeStandby> out;
  for (const auto& order : orders.standbys) out.push_back(order.standby);
  for (const auto& listed : orders.volumes) {
    const auto& volume = listed.volume;
    const auto has_it = [&](const auto& set) {
      return set.primary == self && set.pooled && set.has_volume(volume.id);
    };
    if (volume.snapshots && volume.state != model::DynamicHostVolumeState::failed &&
        !unplanned.contains({volume.ns, volume.name}) && std::ranges::none_of(out, has_it))
      out.push_back({.id = volume.id,
                     .ns = volume.ns,
                     .members = {model::member_for(volume)},
                     .primary = self,
                     .pooled = true});
  }
  return out;
}

}  // namespace

Storage::Users find_users(const volumes::Names& names, const volumes::Runners& runners,
                          const std::function<bool(const TaskId&)>& is_active) {
  Storage::Users out;
  for (const auto& id : volumes::users_of(names, runners))
    runners.at({id}).each_task([&](const std::string& name, const model::TaskState& state) {
      const TaskId task{{id}, name};
      if (state.state == model::TaskStatus::running)
        out.push_back({task, state.started_at.at});
      else if (is_active(task))
        out.push_back({task, std::nullopt});
    });
  return out;
}

UsersByVolume users_by_volume(const volumes::Names& names, const volumes::Runners& runners,
                              const std::function<bool(const TaskId&)>& is_active) {
  UsersByVolume out;
  for (const auto& name : names)
    if (auto users = find_users({name}, runners, is_active); !users.empty()) out[name] = std::move(users);
  return out;
}

volumes::Names used_by(const model::Allocation& alloc, volumes::Names names) {
  std::erase_if(names, [&](const auto& name) {
    return name.first != alloc.ns || model::host_volume_request(alloc, name.second) == nullptr;
  });
  return names;
}

Storage::Output Storage::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  if (grows_ && !waits_.pending(kGrowth)) waits_.call(kGrowth, Grow{});
  if (has_pool_ && orders_) tidy();
  return {outbox_.take(), std::exchange(restarts_, {})};
}

bool Storage::may_start(const model::Allocation& alloc) const {
  auto held = unplanned_;
  for (const auto& [id, entry] : entries_)
    if (entry.stage == Stage::copying ? now_ - entry.began < kStartHoldTime : entry.stage < Stage::done)
      held.merge(names_in(entry.standby));
  for (const auto& [call, standby] : switches_) held.merge(names_in(standby));
  return !uses_any(alloc, std::move(held));
}

Status Storage::fault_of(const std::string& pairing) const {
  for (const auto& [id, entry] : entries_)
    if (entry.standby.pairing == pairing && !entry.fault.empty())
      return Error{Errc::busy, "the data cannot move into the Btrfs pool of its node: " + entry.fault};
  return ok_status();
}

// The standby with the current generations of its volumes, if they may move into the pool now. Unset during a
// move, a restore or a failover, which take precedence.
std::optional<model::VolumeStandby> Storage::movable(model::VolumeStandby standby) const {
  if (standby.primary != self_ || !standby.pooled || standby.is_fenced()) return std::nullopt;
  for (auto& member : standby.members) {
    const auto* volume = orders_->volume(member.id);
    if (volume == nullptr || !volume->move.empty() || volume->is_held() ||
        !volumes::may_offer(*orders_, *volume))
      return std::nullopt;
    member = model::member_for(*volume);
  }
  return standby;
}

void Storage::on(const volumes::Orders& orders) {
  orders_ = orders;
  unplanned_ = unplanned_volumes(*orders, self_);
  const auto sets = pooled_sets(*orders, self_, unplanned_);
  needs_pool_ = !sets.empty();
  if (needs_pool_) has_pool_ = grows_ = true;
  auto before = std::exchange(entries_, {});
  for (const auto& set : sets) {
    const auto standby = movable(set);
    if (!standby) continue;
    auto old = before.extract(standby->id);
    if (old && old.mapped().standby.members == standby->members)
      entries_.insert(std::move(old)).position->second.standby = *standby;
    else
      enter(entries_[standby->id] = {*standby}, Stage::looking);
  }
  for (const auto& [id, entry] : before) waits_.clear(id);
}

void Storage::on(const Woke&) {
  for (const auto& id : waits_.take_due(now_)) {
    if (id == kGrowth) continue;
    auto& entry = entries_.at(id);
    entry.stage == Stage::failed ? enter(entry, Stage::looking) : go_on(entry);
  }
}

void Storage::enter(Entry& entry, Stage stage) {
  entry.stage = stage;
  entry.began = now_;
  entry.next = 0;
  if (stage == Stage::done) return entry.fault.clear();
  go_on(entry);
}

void Storage::go_on(Entry& entry) {
  const auto& standby = entry.standby;
  const auto stage = entry.stage;
  if (stage == Stage::looking) return waits_.call(standby.id, Look{standby.members});
  if ((stage == Stage::stopping || stage == Stage::switching) && is_being_saved(*orders_, standby)) {
    // Back to the end of the first pass, where the tasks may run.
    entry.outside.erase(entry.outside.begin(),
                        entry.outside.begin() + static_cast<std::ptrdiff_t>(entry.next));
    if (entry.outside.empty()) return enter(entry, Stage::done);
    entry.next = entry.outside.size();
    entry.stage = Stage::copying;
    entry.began = now_ - kStartHoldTime;
    return waits_.until(standby.id, now_ + kStoragePollInterval);
  }
  if (stage == Stage::stopping) return waits_.call(standby.id, FindUsers{names_in(standby)});
  if (entry.next == entry.outside.size())
    return enter(entry, static_cast<Stage>(static_cast<int>(stage) + 1));
  const auto& volume = entry.outside[entry.next];
  if (stage != Stage::switching)
    return waits_.call(standby.id, CopyIn{standby.members, volume, true, stage == Stage::finishing});
  // It cannot be cancelled, so no task starts before its answer.
  entry.switching = outbox_.call(Switch{standby.members, volume});
  switches_[entry.switching] = standby;
}

void Storage::on(const Replied& in) {
  auto id = waits_.take_caller(in.call);
  if (const auto ended = switches_.extract(in.call))
    if (const auto entry = entries_.find(ended.mapped().id);
        entry != entries_.end() && entry->second.switching == in.call)
      id = entry->first;
  if (!id) return;
  if (*id == kGrowth) {
    grows_ = !in.result.ok() || in.as<bool>().value() || needs_pool_;
    return waits_.until(kGrowth, now_ + kGrowthCheckInterval);
  }
  auto& entry = entries_.at(*id);
  if (in.result.ok()) return on_answer(entry, in);
  const auto& error = in.result.error();
  if (entry.stage == Stage::looking && error.code == Errc::busy && entry.fault.empty() &&
      now_ - entry.began < kVolumesReadyTimeout)
    return waits_.until(*id, now_ + kStoragePollInterval);
  LOG(log_, error, "cannot move volumes into the Btrfs pool", {"of", entry.standby.label()},
      {"error", error});
  // An attempt that has stopped no task is cheap to repeat.
  const auto pause = entry.retry.next();
  waits_.until(*id, now_ + (entry.stage < Stage::stopping ? std::min<Duration>(pause, 1min) : pause));
  entry.stage = Stage::failed;
  entry.fault = error.detail;
}

void Storage::on_answer(Entry& entry, const Replied& in) {
  if (entry.stage == Stage::looking) {
    entry.outside = in.as<Ids>().value();
    return enter(entry, entry.outside.empty() ? Stage::done : Stage::copying);
  }
  if (entry.stage == Stage::stopping) return on_users(entry, in.as<Users>().value());
  if (entry.stage != Stage::switching && !in.as<bool>().value())
    return waits_.call(entry.standby.id, CopyIn{entry.standby.members, entry.outside[entry.next], false,
                                                entry.stage == Stage::finishing});
  ++entry.next;
  go_on(entry);
}

void Storage::on_users(Entry& entry, const Users& users) {
  if (users.empty()) return enter(entry, Stage::finishing);
  for (const auto& user : users)
    if (user.started && entry.stopped.emplace(user.task, *user.started).second)
      restarts_.push_back({user.task.alloc, user.task.task,
                           "Its volumes move into the storage for a standby or for snapshots"});
  waits_.until(entry.standby.id, now_ + kStoragePollInterval);
}

void Storage::tidy() {
  Tidy kept;
  for (const auto& [id, entry] : entries_)
    if (entry.stage < Stage::done)
      for (const auto& member : entry.standby.members) kept.volumes.insert(member.id);
  for (const auto& order : orders_->standbys) kept.pairings.insert(order.standby.pairing);
  if (std::exchange(tidied_, kept) != kept) (void)outbox_.call(std::move(kept));
}

}  // namespace core::client::standby
