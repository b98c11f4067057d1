// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/conductor.h"

#include <algorithm>

#include "core/features/maintenance/server/commands.h"
#include "core/model/stored_record.h"
#include "core/procedures/procedure.h"

namespace core::maintenance {
namespace {

constexpr Duration kCampaignLookEvery = 250ms, kLookPausePerNode = 200us;
// The state shows a node as it was before its restart, until its first reports have arrived.
constexpr Duration kHealthyFor = 3s;
// Each change of Campaign::waiting is an entry of the log.
constexpr Duration kWaitShownAfter = 5s;
constexpr Duration kLeaderLeavesWithin = 5s;

}  // namespace

Conductor::Conductor(server::Turn& turn)
    : turn_(turn),
      view_(turn.s.view),
      campaign_(*model::contents_of<Campaign>(turn.record)),
      servers_(servers_of(turn.raft, view_, turn.now)) {}

NextStep Conductor::writing(Result<server::Prepared> prepared) {
  auto* const write = prepared.ok() ? std::get_if<server::Write>(&*prepared) : nullptr;
  return write != nullptr ? NextStep{std::move(write->event), kCampaignLookEvery} : NextStep{};
}

NextStep Conductor::store() { return {server::storing(campaign_, view_), kCampaignLookEvery}; }

NextStep Conductor::enter(Stage stage, std::string error) {
  ASSERT(
      procedures::may_follow(campaign_.request.reboots ? procedures::Kind::reboot : procedures::Kind::upgrade,
                             to_word(campaign_.stage), to_word(stage)));
  campaign_.stage = stage;
  campaign_.error = std::move(error);
  if (stage != Stage::ending) campaign_.current.clear();
  campaign_.baseline = {};
  return enter(campaign_.step);
}

NextStep Conductor::enter(Step step) {
  turn_.seen.clear();
  campaign_.step = step;
  campaign_.changed = {turn_.s.now};
  campaign_.waiting.clear();
  return store();
}

NextStep Conductor::begin_turn(const std::vector<const Machine*>& machines, Step step) {
  for (const auto* machine : machines) {
    const auto& status = machine->status;
    campaign_.current.push_back({status.id(), status.name, status.node, status.boot});
  }
  campaign_.baseline = baseline_of(view_, campaign_.current);
  campaign_.baseline.voters = std::ranges::count(servers_, true, &ServerState::voter);
  return enter(step);
}

NextStep Conductor::end_turn() {
  campaign_.completed += std::exchange(campaign_.current, {}).size();
  campaign_.baseline = {};
  return enter(campaign_.step);
}

NextStep Conductor::await(const std::string& amiss, Duration timeout) {
  const auto waited = turn_.lasts("waiting");
  if (waited >= timeout) return give_up("after " + format_duration(timeout) + ", " + amiss);
  if (waited >= kWaitShownAfter && campaign_.waiting != amiss && turn_.lasts("unshown") >= 1s) {
    campaign_.waiting = amiss;
    return store();
  }
  const auto nodes = static_cast<std::int64_t>(view_.node_count());
  return {.look_again = std::max(kCampaignLookEvery, kLookPausePerNode * nodes)};
}

std::optional<NextStep> Conductor::await_recovery(Duration timeout) {
  if (const auto amiss = check_recovered(view_, servers_, campaign_); !amiss.empty())
    return await(amiss, timeout);
  if (turn_.lasts("healthy") >= kHealthyFor) return std::nullopt;
  turn_.lasts("waiting");
  return NextStep{.look_again = kCampaignLookEvery};
}

// The agent tries it again when it stops.
std::optional<NextStep> Conductor::hand_over_leadership(const MachineStatus& machine) {
  if (turn_.raft.leader != machine.server || turn_.raft.configuration.voters() < 2 ||
      turn_.lasts("leading") >= kLeaderLeavesWithin)
    return std::nullopt;
  return NextStep{.hand_over = true};
}

const MachineStatus* Conductor::status_of(const Current& machine) const {
  const auto* found = view_.get<Machine>(machine.machine);
  if (found == nullptr) return nullptr;
  // Autopilot removes a server that is away for long, and adds it again when it is back.
  return !found->status.server.empty() || is_member(view_, servers_, found->status) ? &found->status
                                                                                    : nullptr;
}

}  // namespace core::maintenance
