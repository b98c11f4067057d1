// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/standby/failover.h"

#include <algorithm>

#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/copies/adoption.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/procedures/locks.h"

namespace core::server {
namespace {

using model::FailoverStage;
using model::VolumeStandby;

constexpr Duration kFailoverPollInterval = 250ms;

const model::DynamicHostVolume* volume_of_member(const VolumeStandby& standby,
                                                 const model::StandbyMember& member,
                                                 const model::StateView& view) {
  return view.get<model::DynamicHostVolume>(standby.ns + "/" + member.id);
}

bool is_primary_down(const VolumeStandby& standby, const model::StateView& view) {
  const auto primary = view.node(standby.primary);
  return !primary || primary->away();
}

// Whether the standby's copy is of this volume, and can take its place.
Status check_member(const VolumeStandby& standby, const model::StandbyMember& member,
                    const model::StateView& view) {
  const auto refused = [&](std::string_view why) {
    return Error{Errc::rejected, "volume " + quoted(member.name) + " " + std::string(why)};
  };
  const auto* volume = volume_of_member(standby, member, view);
  if (volume == nullptr || volume->state == model::DynamicHostVolumeState::deleting)
    return refused("was deleted");
  if (volume->node != standby.primary || volume->generation.id != member.generation)
    return refused("has got other data since it was copied");
  TRY(procedures::check_unlocked(view, {{member.id}, {member.id, standby.node}},
                                 standby.is_fenced() ? standby.failover->id : ""));
  if (volume->is_held()) return refused(to_word(volume->hold));
  if (const auto* backups = view.get<model::VolumeBackups>(standby.ns + "/" + member.id);
      backups != nullptr && backups->incomplete)
    return refused("has an unfinished restore");
  const auto node = view.node(standby.node);
  return node ? check_name_is_free_on(*node, *volume, view) : refused("has lost its standby");
}

std::string agent_was_stopped(const VolumeStandby& standby) {
  return std::string("the agent of ") +
         (standby.stopped_agent == model::kAgentOfStandby ? "the standby" : "the volume's node") +
         " was stopped, and any writes since the standby's copy are only on the volume's node";
}

std::string too_old(const VolumeStandby& standby, WallTime at) {
  if (at - standby.status.time.at <= standby.policy.max_age) return "";
  return "the copy is older than max_age (" + format_duration(standby.policy.max_age) + ")";
}

std::string why_to_give_up(const VolumeStandby& standby, const model::StateView& view) {
  const auto& failover = *standby.failover;
  if (failover.epoch != model::Epochs::of(view).current())
    return "the cluster's state was restored meanwhile";
  if (failover.stage == FailoverStage::switching) return "";
  if (failover.automatic && !is_primary_down(standby, view))
    return "node " + failover.from + " is back, and keeps the data";
  if (failover.automatic && !standby.stopped_agent.empty()) return agent_was_stopped(standby);
  const auto possible = check_failover(standby, view);
  return possible.ok() ? "" : possible.error().detail;
}

// The event that switches the next volume to the standby's copy. Unset once all volumes have switched.
Result<std::optional<model::Event>> next_adoption(const VolumeStandby& standby, Setting& s) {
  const auto& failover = *standby.failover;
  for (const auto& member : standby.members) {
    const auto* volume = volume_of_member(standby, member, s.view);
    if (volume == nullptr || volume->generation.id == failover.id) continue;
    TRY(check_member(standby, member, s.view));
    TRY(auto event, adoption({volume}, standby.node, *volume,
                             {member.generation, failover.entries.at(member.id)}, s, failover.id));
    return std::optional<model::Event>(std::move(event));
  }
  return std::optional<model::Event>();
}

std::optional<model::Event> next_failover_event(VolumeStandby standby, Turn& turn) {
  auto& s = turn.s;
  const auto entering = [&](FailoverStage stage, std::string error = {}) {
    advance_failover(standby, stage, s.now, std::move(error));
    return storing_standby(standby, s.view);
  };
  if (auto why = why_to_give_up(standby, s.view); !why.empty())
    return entering(FailoverStage::failed, std::move(why));
  if (standby.is_in(FailoverStage::fencing) && standby.waiver.empty() &&
      std::min(turn.lasts("leased"), turn.in_stage) >= limits::kServersLease + model::kLeaseMargin)
    return entering(FailoverStage::promoting);
  if (!standby.is_in(FailoverStage::switching)) return std::nullopt;
  auto adopting = next_adoption(standby, s);
  if (!adopting.ok()) return entering(FailoverStage::failed, adopting.error().detail);
  if (*adopting) return std::move(*adopting);
  const auto promoted = standby.node;
  pair_with(standby, {}, s.rng);
  standby.primary = promoted;
  for (auto& member : standby.members) member.generation = standby.failover->id;
  return entering(FailoverStage::done);
}

}  // namespace

Status check_failover(const VolumeStandby& standby, const model::StateView& view) {
  if (!model::is_usable(view, standby))
    return Error{Errc::rejected, "its standby is " + model::standby_text(view, standby)};
  TRY(procedures::check_unlocked(view, {{.node = standby.node}}));
  for (const auto& member : standby.members) TRY(check_member(standby, member, view));
  return ok_status();
}

// Restored servers may name a standby that has been replaced, and do not know who extends the lease now.
std::string why_not_automatic(const VolumeStandby& standby, const model::StateView& view, WallTime now) {
  if (!standby.policy.failover) return "a standby block lacks failover = true";
  if (!standby.stopped_agent.empty()) return agent_was_stopped(standby);
  if (standby.suspended) return "the last failover was canceled, or has failed on the standby";
  if (!standby.waiver.empty()) return "its tasks have no lease, so they may still run";
  if (const auto possible = check_failover(standby, view); !possible.ok()) return possible.error().detail;
  if (standby.status.epoch != model::Epochs::of(view).current())
    return "the cluster's state was restored since the last copy";
  if (const auto node = view.node(standby.node); !node->takes_work())
    return "node " + node->name + " is not eligible";
  if (!standby.obstacle.empty()) return "its jobs could not run on the standby: " + standby.obstacle;
  if (!model::is_awaited(view, standby)) return "no job waits for it";
  return standby.status.current ? "" : too_old(standby, now);
}

bool is_failover_due(const VolumeStandby& standby, const Setting& s) {
  return is_primary_down(standby, s.view) && why_not_automatic(standby, s.view, s.now).empty();
}

void begin_failover(VolumeStandby& standby, std::string id, bool automatic, const Setting& s) {
  ASSERT(!standby.is_fenced() && standby.has_copy());
  const auto primary = s.view.node(standby.primary);
  standby.waived = false;
  standby.failover = {.id = std::move(id),
                      .started = {s.now},
                      .changed = {s.now},
                      .automatic = automatic,
                      .epoch = model::Epochs::of(s.view).current(),
                      .from = primary ? primary->name : standby.primary.text.substr(0, 8),
                      .to = s.view.node(standby.node)->name};
}

void advance_failover(VolumeStandby& standby, FailoverStage to, WallTime now, std::string error) {
  auto& failover = *standby.failover;
  ASSERT(procedures::may_follow(procedures::Kind::failover, to_word(failover.stage), to_word(to)));
  failover.stage = to;
  failover.changed = {now};
  failover.error = std::move(error);
}

void finish_promotion(VolumeStandby& standby, model::TrashIds entries, const Setting& s) {
  auto& failover = *standby.failover;
  auto why = why_to_give_up(standby, s.view);
  if (why.empty() && failover.automatic) why = too_old(standby, failover.started.at);
  if (std::ranges::any_of(standby.members, [&](const auto& member) { return entries[member.id].empty(); })) {
    why = "node " + failover.to + " cannot promote its copy: " + standby.status.error;
    standby.suspended = true;
  }
  if (!why.empty()) return advance_failover(standby, FailoverStage::failed, s.now, std::move(why));
  for (const auto& member : standby.members) failover.entries[member.id] = entries[member.id];
  failover.copy_time = standby.status.time;
  advance_failover(standby, FailoverStage::switching, s.now);
}

NextStep next_in_failover(Turn& turn) {
  return {next_failover_event(*model::contents_of<VolumeStandby>(turn.record), turn), kFailoverPollInterval};
}

void pair_with(VolumeStandby& standby, const NodeId& node, Rng& rng) {
  if (!standby.node.empty()) standby.former = {standby.primary, standby.node};
  standby.node = node;
  standby.pairing = node.empty() ? "" : make_uuid(rng);
  standby.obstacle.clear();
  standby.status = {};
  standby.stopped_agent.clear();
  standby.waived = standby.depends_on_standby = false;
  standby.waiver.clear();
}

void add_condition(model::RecordsChanged& event, const model::RecordKey& key, const model::StateView& view) {
  const auto stored = view.record(key);
  event.only_if.push_back({key, stored ? stored->modify_index : Index{}});
}

void add_standby(model::RecordsChanged& event, const VolumeStandby& standby, const model::StateView& view) {
  add_condition(event, key(event.records.emplace_back(model::to_record(standby))), view);
  if (standby.is_fenced())
    for (const auto& member : standby.members)
      add_condition(event, model::dynamic_host_volume_key(standby.ns, member.id), view);
}

model::RecordsChanged storing_standby(const VolumeStandby& standby, const model::StateView& view) {
  model::RecordsChanged event;
  add_standby(event, standby, view);
  return event;
}

NodeId heir_of_volume(const model::StateView& view, const model::DynamicHostVolume& volume) {
  const auto* standby = model::standby_of(view, volume);
  return standby != nullptr && standby->status.current && why_not_automatic(*standby, view, {}).empty()
             ? standby->node
             : NodeId{};
}

}  // namespace core::server
