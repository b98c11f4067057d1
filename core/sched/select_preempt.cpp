// SPDX-License-Identifier: MPL-2.0
// Placements for which allocations of less important jobs make room.
#include <algorithm>
#include <utility>

#include "core/sched/select.h"

namespace core::sched {
namespace {

// Of so many nodes where preemption helps, the best is taken. Looking at all of a large cluster would take
// too long for each placement.
constexpr std::size_t kNodesCompared = 32;

}  // namespace

// The ports, cores and devices for the group on the host once these allocations are gone; none if it does not
// fit even then.
std::optional<Selector::Found> Selector::parts_without(const Candidates& candidates, HostIndex host,
                                                       const std::vector<model::AllocPtr>& gone) {
  auto used = occupancy_.used(host);
  for (const auto& alloc : gone) used -= model::amount(*alloc);
  if (room(used, candidates.amount(host), fleet_.hosts()[host].capacity) != Room::fits) return std::nullopt;
  Found found;
  if (!candidates.networks().empty()) {
    auto ports = occupancy_.ports(host);
    for (const auto& alloc : gone) ports.remove(*alloc);
    auto offer = ports.offer(candidates.networks(), options_.dynamic_ports, rng_);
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

std::optional<Selector::Eviction> Selector::eviction(Group& group, std::size_t i,
                                                     const std::vector<HostIndex>& penalty) {
  const auto& candidates = *group.candidates;
  const auto& candidate = candidates.list()[i];
  const auto& at = fleet_.hosts()[candidate.host];
  auto there = fleet_.view().allocs_on(at.node->id);
  std::erase_if(there, [&](const auto& alloc) { return evicted_.contains(alloc->id); });
  const auto ask = candidates.amount(candidate.host);
  Found parts;
  auto victims = preemption_.choose(std::move(there), ask, [&](const auto& gone) {
    auto found = parts_without(candidates, candidate.host, gone);
    if (found) parts = std::move(*found);
    return found.has_value();
  });
  if (!victims) return std::nullopt;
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
