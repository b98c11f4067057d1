// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/orders.h"

#include <algorithm>

namespace core::maintenance {
namespace {

constexpr Duration kAskInTurn = 250ms, kAskInCampaign = 500ms, kAskWhenIdle = 2s;
// So all machines together ask 100 times a second at most, and 1,000 times during a campaign.
constexpr Duration kIdlePausePerNode = 10ms, kCampaignPausePerNode = 1ms;

// Without a procedure that vouches for it, a trial ends. A previous program stays, since it may be needed.
Verb tidying(const MachineStatus& machine) {
  if (machine.phase == Phase::on_trial) return Verb::retreat;
  return machine.phase != Phase::none && !machine.has_previous ? Verb::discard : Verb::none;
}

Verb in_turn(const Campaign& campaign, const MachineStatus& machine) {
  if (campaign.step == Step::restarting && machine.phase == Phase::prepared) return Verb::start;
  return campaign.step == Step::installing && machine.phase == Phase::on_trial ? Verb::install : Verb::none;
}

// A machine that was down gets the orders of the last stages when it returns.
Verb verb_for(const Campaign& campaign, const MachineStatus& machine) {
  const auto* turn = campaign.turn_of(machine.id());
  const bool took_part = machine.procedure == campaign.id;
  switch (campaign.stage) {
    case Stage::trying:
    case Stage::servers:
    case Stage::clients:
    case Stage::stopped:
      if (turn != nullptr) return in_turn(campaign, machine);
      if (machine.phase == Phase::on_trial) return Verb::retreat;
      return campaign.stage == Stage::trying && needs_preparing(campaign, machine) ? Verb::prepare
                                                                                   : Verb::none;
    case Stage::undoing:
      return turn != nullptr && machine.has_previous ? Verb::undo : tidying(machine);
    case Stage::rebooting:
      if (turn != nullptr && campaign.step == Step::restarting && turn->boot == machine.boot)
        return Verb::reboot;
      break;
    case Stage::finishing:
    case Stage::proxies:
    case Stage::done:
      if (!took_part || machine.phase == Phase::on_trial) break;
      return machine.phase == Phase::installed ? Verb::finish : Verb::discard;
    case Stage::cancelled:
      if (took_part && machine.has_previous) return Verb::undo;
      break;
    case Stage::parting:
    case Stage::ending:
    case Stage::failed:
      break;
  }
  return tidying(machine);
}

}  // namespace

bool needs_preparing(const Campaign& campaign, const MachineStatus& machine) {
  return machine.attempt != campaign.attempt && machine.obstacle.empty() &&
         campaign.request.file_for(machine) != nullptr;
}

Duration idle_pause(std::size_t nodes) {
  return std::max(kAskWhenIdle, kIdlePausePerNode * static_cast<std::int64_t>(nodes));
}

Order order_for(const model::StateView& view, const std::string& machine) {
  const auto nodes = static_cast<std::int64_t>(view.node_count());
  Order out{.ask_again = idle_pause(view.node_count())};
  const auto* known = view.get<Machine>(machine);
  if (known == nullptr) return out;
  out.known = known->status.digest();
  const auto* campaign = campaign_of(view);
  out.verb = campaign != nullptr ? verb_for(*campaign, known->status) : tidying(known->status);
  if (campaign == nullptr) return out;
  out.procedure = campaign->id;
  out.attempt = campaign->attempt;
  out.level = campaign->level;
  out.timeout = campaign->request.timeout;
  if (const auto* file = campaign->request.file_for(known->status)) out.file = *file;
  if (campaign->turn_of(machine) != nullptr)
    out.ask_again = kAskInTurn;
  else if (campaign->active() && campaign->stage != Stage::stopped)
    out.ask_again = std::max(kAskInCampaign, kCampaignPausePerNode * nodes);
  return out;
}

}  // namespace core::maintenance
