// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/standby/planner.h"

#include <algorithm>

#include "core/features/volumes/moves/planning.h"
#include "core/features/volumes/standby/failover.h"
#include "core/features/volumes/standby/leases.h"
#include "core/model/node/advertised.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

// Each primary is checked periodically, since changes of jobs and of other nodes affect which standby fits.
constexpr Duration kStandbyCheckInterval = 15s, kLaggingCheckInterval = 2s, kVolumeBatchDelay = 50ms;

bool asks_for_standby(const model::DynamicHostVolume& volume) { return volume.standby.has_value(); }

// An automatic failover loses writes to all of the volumes, so each block must allow it.
void set_members(model::VolumeStandby& standby, std::vector<model::DynamicHostVolume> volumes) {
  std::stable_partition(volumes.begin(), volumes.end(), asks_for_standby);
  auto& policy = standby.policy = *volumes.at(0).standby;
  standby.members.clear();
  standby.snapshots.clear();
  for (const auto& volume : volumes) {
    standby.members.push_back(model::member_for(volume));
    if (volume.snapshots) standby.snapshots[volume.id] = *volume.snapshots;
    if (!volume.standby) continue;
    policy.every = std::min(policy.every, volume.standby->every);
    policy.max_age = std::min(policy.max_age, volume.standby->max_age);
    policy.failover &= volume.standby->failover;
  }
}

}  // namespace

void StandbyPlanner::rebuild(const model::StateView& view, Instant now) {
  *this = StandbyPlanner();
  view.each<model::VolumeStandby>([&](const auto& standby) { agenda.look_by(standby.primary, now); });
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (volume.standby) agenda.look_by(volume.node, now);
  });
}

void StandbyPlanner::on_change(const model::Change& change, Instant now) {
  if (const auto* changed = change.fact.get_if<model::NodeChanged>();
      changed != nullptr && agenda.contains(changed->node->id))
    return agenda.look_by(changed->node->id, now + kVolumeBatchDelay);
  const auto* record = model::record_in(change);
  if (record == nullptr) return;
  if (const auto* standby = model::contents_of<model::VolumeStandby>(*record))
    agenda.look_by(standby->primary, now + kVolumeBatchDelay);
  if (const auto* volume = model::contents_of<model::DynamicHostVolume>(*record);
      volume != nullptr && (volume->standby || agenda.contains(volume->node)))
    agenda.look_by(volume->node, now + kVolumeBatchDelay);
}

std::vector<model::Event> StandbyPlanner::advance(Setting& s, Instant now) {
  std::vector<model::Event> out;
  for (const auto& node : agenda.take_due(now)) {
    auto event = look_at(node, s, now);
    if (event.records.empty() && event.removed.empty()) continue;
    agenda.await_outcome(node);
    out.emplace_back(std::move(event));
  }
  return out;
}

// Updates the standby records of a node's volumes. A set of volumes grows when a group uses more volumes
// together, and is not split when that job is purged.
model::RecordsChanged StandbyPlanner::look_at(const NodeId& node, Setting& s, Instant now) {
  std::map<std::string, const model::DynamicHostVolume*> left;
  s.view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (volume.node == node && volume.state != model::DynamicHostVolumeState::failed)
      left[volume.id] = &volume;
  });
  std::vector<model::VolumeStandby> sets;
  s.view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    const auto is_here = [&](const model::StandbyMember& member) { return left.contains(member.id); };
    if (standby.is_fenced())
      for (const auto& member : standby.members) left.erase(member.id);
    else if (standby.primary == node)
      sets.push_back(standby);
    else if (std::ranges::any_of(standby.members, is_here))
      agenda.look_by(standby.primary, now + kVolumeBatchDelay);
  });
  for (const auto& [id, volume] : left)
    if (volume->standby) sets.push_back({.ns = volume->ns, .members = {{id}}, .primary = node});

  model::RecordsChanged event;
  std::vector<model::VolumeStandby> earlier;  // they would fail over at the same time, and need room too
  for (const auto& before : sets) {
    Volumes volumes;
    for (const auto& member : before.members)
      if (left.contains(member.id)) volumes.push_back(*left.at(member.id));
    if (std::ranges::none_of(volumes, asks_for_standby)) {
      if (!before.id.empty())
        add_condition(event, event.removed.emplace_back(before.kPlace.key(before.id)), s.view);
      unfit_since_.erase(before.pairing);
      continue;
    }
    auto after = planned(before, std::move(volumes), earlier, s, now);
    earlier.push_back(after);
    for (const auto& member : after.members) left.erase(member.id);
    settle_lease(after, s);
    if (is_failover_due(after, s)) begin_failover(after, make_uuid(s.rng), true, s);
    if (to_json(after) != to_json(before)) add_standby(event, after, s.view);
    agenda.look_by(node, now + (after.status.current ? kStandbyCheckInterval : kLaggingCheckInterval));
  }
  return event;
}

// Returns the record with its members and its standby node brought up to date. The standby is not replaced
// while the primary is down, since it may have the only copy.
model::VolumeStandby StandbyPlanner::planned(model::VolumeStandby standby, Volumes volumes,
                                             std::span<const model::VolumeStandby> earlier, Setting& s,
                                             Instant now) {
  const auto primary = s.view.node(standby.primary);
  const bool moving = std::ranges::any_of(volumes, [](const auto& one) { return !one.move.empty(); });
  if (standby.id.empty()) standby.id = make_uuid(s.rng);
  if (!primary || primary->away() || moving) {
    if (primary && !moving && !standby.obstacle.empty() && s.view.node(standby.node))
      standby.obstacle = plan_standby(s.view, volumes, standby.node, s.rng, earlier).obstacle;
    set_members(standby, std::move(volumes));
    return standby;
  }
  if (!standby.node.empty() && !s.view.node(standby.node)) pair_with(standby, {}, s.rng);
  auto plan = plan_standby(s.view, std::move(volumes), standby.node, s.rng, earlier);
  set_members(standby, std::move(plan.volumes));
  standby.address = (speaks_https(*primary) ? "https://" : "") + primary->http_addr;
  standby.pooled = plan.possible;
  standby.obstacle = std::move(plan.obstacle);
  standby.suspended = false;
  if (plan.node == standby.node) {
    unfit_since_.erase(standby.pairing);
    return standby;
  }
  const auto since = unfit_since_.try_emplace(standby.pairing, now).first;
  if (plan.node.empty() || leaves_with_servers(plan.node, s) ||
      (standby.has_copy() && now - since->second < limits::kStandbyReplacedAfter))
    return standby;
  unfit_since_.erase(since);
  pair_with(standby, plan.node, s.rng);
  standby.status.epoch = model::Epochs::of(s.view).current();
  return standby;
}

}  // namespace core::server
