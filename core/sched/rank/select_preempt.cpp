// SPDX-License-Identifier: MPL-2.0
// Placements for which allocations of less important jobs make room.
#include <algorithm>
#include <utility>

#include "core/sched/rank/select.h"

namespace core::sched {
namespace {

// The best of this many nodes where preemption helps is taken. Looking at all of a large cluster would take
// too long for each placement.
constexpr std::size_t kNodesCompared = 32;

model::Amount total_of(const std::vector<model::AllocPtr>& allocs) {
  model::Amount out;
  for (const auto& alloc : allocs) out += model::amount(*alloc);
  return out;
}

}  // namespace

// The ports, cores and devices for the group on the host once these allocations are gone, which frees
// `freed`; none if it does not fit even then.
std::optional<Selector::Found> Selector::parts_without(const Candidates& candidates, HostIndex host,
                                                       const std::vector<model::AllocPtr>& gone,
                                                       const model::Amount& freed) {
  auto used = occupancy_.used(host);
  used -= freed;
  if (room(used, candidates.amount(host), fleet_.hosts()[host].capacity) != Room::fits) return std::nullopt;
  Found found;
  if (!candidates.networks().empty()) {
    auto ports = occupancy_.ports(host);
    for (const auto& alloc : gone) ports.remove(*alloc);
    auto offer = offer_ports(ports, host, candidates.networks());
    if (!offer.ok()) return std::nullopt;
    found.networks = std::move(offer).value();
  }
  if (candidates.holds()) {
    auto holds = occupancy_.holds(host);
    for (const auto& alloc : gone) holds.remove(*alloc);
    auto offer = holds.offer(candidates.asked());
    if (!offer.ok()) return std::nullopt;
    found.held = std::move(offer).value();
  }
  return found;
}

// Whether the group fits on the host without the victims and without all that is stopping there. False if
// nothing is stopping, apart from what the placement may have already.
bool Selector::fits_once_stopped(const Candidates& candidates, HostIndex host,
                                 std::vector<model::AllocPtr> victims) {
  if (!fleet_.with_stopping().contains(host)) return false;
  auto there = fleet_.view().pick_on(fleet_.hosts()[host].node->id, model::holds_room);
  std::erase_if(there, [&](const auto& one) { return model::slot_of(*one) == borrower_; });
  auto freed = model::occupied(there);
  const auto preempted = victims.size();
  freed += total_of(victims);
  for (auto& one : there) {
    if (one->server_terminal())
      victims.push_back(std::move(one));
    else
      freed -= model::amount(*one);
  }
  return victims.size() > preempted && parts_without(candidates, host, victims, freed).has_value();
}

std::optional<Selector::Eviction> Selector::eviction(Group& group, std::size_t i,
                                                     const std::vector<HostIndex>& penalty) {
  const auto& candidates = *group.candidates;
  const auto& candidate = candidates.list()[i];
  const auto& at = fleet_.hosts()[candidate.host];
  auto there = fleet_.view().pick_on(at.node->id, model::holds_room);
  std::erase_if(there, [&](const auto& alloc) { return evicted_.contains(alloc->id); });
  const auto ask = candidates.amount(candidate.host);
  Found parts;
  auto victims = preemption_.choose(std::move(there), ask, [&](const auto& gone) {
    auto found = parts_without(candidates, candidate.host, gone, total_of(gone));
    if (found) parts = std::move(*found);
    return found.has_value();
  });
  if (!victims) return std::nullopt;
  // Nothing is preempted that could stay once the host's stopping allocations have ended.
  for (std::size_t spared = 0; spared < victims->size(); ++spared) {
    auto fewer = *victims;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(spared));
    if (fits_once_stopped(candidates, candidate.host, std::move(fewer))) return std::nullopt;
  }
  auto used = occupancy_.used(candidate.host);
  used += ask;
  for (const auto& victim : *victims) used -= model::amount(*victim);
  auto scores = candidates.scores(candidate.host);
  scores.fit = fit_score(used, at.capacity, options_.algorithm);
  if (std::find(penalty.begin(), penalty.end(), candidate.host) != penalty.end())
    scores.penalty = kPenaltyScore;
  scores.spread = group.spreads.score(candidate.host);
  scores.preemption = preemption_score(*victims);
  return Eviction{i, std::move(*victims), std::move(parts), scores};
}

void Selector::evict(HostIndex host, const std::vector<model::AllocPtr>& victims) {
  for (const auto& victim : victims)
    if (evicted_.emplace(victim->id, victim).second) occupancy_.release(host, *victim);
  preemption_.count(victims);
}

// REQUIRES: the group's candidates are up to date, and none will do. `only`: on that host or not at all.
std::optional<Selector::Choice> Selector::preempt(Group& group, std::optional<HostIndex> only,
                                                  const std::vector<HostIndex>& penalty) {
  if (!options_.preemption.allows(job_.type)) return std::nullopt;
  auto& candidates = *group.candidates;
  for (const auto& changes = occupancy_.changes(); group.seen < changes.size(); ++group.seen)
    group.hopeless.erase(changes[group.seen]);
  std::optional<Eviction> best;
  std::size_t compared = 0;
  const auto count = candidates.list().size();
  const auto first = only ? candidates.find(*only).value_or(count) : 0;
  const auto end = only ? std::min(first + 1, count) : count;
  // If stopping allocations make room, the evaluation is blocked and tried again when they have ended.
  const auto clears = [&](HostIndex host) {
    return !group.hopeless.contains(host) && candidates.find(host) && !group.distinct.refuses(host) &&
           fits_once_stopped(candidates, host, {});
  };
  if (only ? clears(*only) : std::ranges::any_of(fleet_.with_stopping(), clears)) return std::nullopt;
  for (auto i = first; i < end && compared < kNodesCompared; ++i) {
    const auto host = candidates.list()[i].host;
    if (group.hopeless.contains(host) || group.distinct.refuses(host)) continue;
    auto found = eviction(group, i, penalty);
    if (!found) {
      group.hopeless.insert(host);
      continue;
    }
    ++compared;
    if (!best || found->scores.mean() > best->scores.mean()) best = std::move(found);
  }
  if (!best) return std::nullopt;
  const auto host = candidates.list()[best->candidate].host;
  evict(host, best->victims);
  candidates.refresh();
  Scan scan(candidates, {fleet_, group.distinct, group.spreads}, penalty);
  auto choice = take(group, best->candidate, std::move(best->parts), scan);
  choice.metrics.score_meta = {score_meta(fleet_.hosts()[host].node->id, best->scores)};
  choice.preempted = std::move(best->victims);
  return choice;
}

}  // namespace core::sched
