// SPDX-License-Identifier: MPL-2.0
#include "core/watch/server_watch.h"

#include <algorithm>

namespace core::watch {
namespace {

// The lead of the right time over the leader's clock. Two clocks do not tell which of them is wrong: if they
// are all there are, the leader's counts; otherwise the verdict waits for a third.
std::optional<Duration> right_time(const ServerWatch::Round& round) {
  std::vector<Duration> leads;
  for (const auto& [id, answered] : round)
    if (answered) leads.push_back(answered->clock_lead);
  if (leads.empty() || leads.size() < std::min<std::size_t>(round.size(), 3)) return std::nullopt;
  std::ranges::sort(leads);
  return std::clamp(Duration::zero(), leads[(leads.size() - 1) / 2], leads[leads.size() / 2]);
}

}  // namespace

std::optional<model::ServerConditions> ServerWatch::advance(const Round& round,
                                                            const model::ServerConditions& stored,
                                                            Instant now, WallTime wall) {
  next_round_ = now + kRound;
  std::erase_if(machines_, [&](const auto& machine) { return !round.contains(machine.first); });
  const auto right = right_time(round);
  model::ServerConditions next;
  for (const auto& [id, answered] : round) {
    const auto found = stored.servers.find(id);
    const auto before = found == stored.servers.end() ? model::TroubledServer{} : found->second;
    auto& machine = machines_.try_emplace(id, before.conditions).first->second;
    if (answered) machine.on_disks(answered->facts.disks, now);
    if (answered && right) machine.on_clock(answered->clock_lead - *right, now);
    if (machine.conditions().empty()) continue;
    model::TroubledServer server{answered ? answered->facts.name : before.name, machine.conditions()};
    model::date_conditions(server.conditions, before.conditions, wall + right.value_or(Duration::zero()));
    next.servers.emplace(id, std::move(server));
  }
  return next == stored ? std::nullopt : std::optional(std::move(next));
}

void ServerWatch::rest(Instant now) {
  next_round_ = now + kRound;
  machines_.clear();
}

}  // namespace core::watch
