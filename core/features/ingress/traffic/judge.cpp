// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/judge.h"

#include <algorithm>

#include "core/features/ingress/traffic/meter.h"

namespace core::ingress {
namespace {

constexpr Duration kFirstSampleAwaited = 15min, kRejectionAwaited = 30s;
constexpr Duration kVisitsAwaited = 45s, kVisitsRemembered = 15min, kVisitorsGoneAfter = 24h,
                   kRestartAwaited = 3min;
constexpr std::uint64_t kVacantVisits = 5;

health::CauseKind cause_of_fault(const RouteFault& fault) {
  using enum health::CauseKind;
  constexpr std::array<health::CauseKind, kSymptoms.size()> kCauses{
      requests_failing, answers_broken, redirect_loop, requests_hanging, requests_not_found,
      requests_failing, answers_broken, redirect_loop, requests_slow};
  return fault.instance.empty() ? kCauses[static_cast<std::size_t>(fault.symptom)] : replica_failing;
}

bool is_vacancy(health::CauseKind cause) {
  return cause == health::CauseKind::route_stopped || cause == health::CauseKind::route_missing;
}

}  // namespace

void TrafficJudge::note(const usage::RouteSample& sample, Instant now) {
  const auto known = routes_.find(sample.route);
  if (known == routes_.end()) return;
  auto& route = known->second;
  if (!sample.rejection.empty()) {
    route.rejection = sample.rejection;
    route.rejected_until = now + 3 * kReadingsApart;
  }
  if (sample.traffic.requests == 0 && sample.paths.empty()) return;
  route.unknown_until =
      std::min(route.unknown_until, now + 2 * kReadingsApart);  // all proxies report by then
  if (route.vacant_since) {
    const auto visits = route.history.visits_in(sample);
    route.visits.add({.requests = visits.requests}, visits, now);
  } else if (now >= route.rejected_until && (!route.instances.empty() || served_in(sample.traffic) > 0)) {
    // An instance may serve before the next judge() names it.
    route.history.note(sample, now);
  }
}

TrafficJudge::Watched& TrafficJudge::watch(const usage::RouteKey& route, const Facts& facts, Instant now) {
  if (const auto known = routes_.find(route); known != routes_.end()) return known->second;
  const bool was_closed = facts.listed == health::CauseKind::route_closed;
  Watched out{{facts.stored != nullptr ? *facts.stored : RouteMemory{.entry = facts.entry}, now},
              facts.instances,
              now + (was_closed ? kRejectionAwaited : kFirstSampleAwaited)};
  if (is_vacancy(facts.listed)) out.vacant_at = out.visited_at = now;
  if (facts.listed == health::CauseKind::replica_failing) out.history.adopt(Symptom::errors);
  for (const auto symptom : kSymptoms)
    if (cause_of_fault({symptom}) == facts.listed) out.history.adopt(symptom);
  return routes_.emplace(route, std::move(out)).first->second;
}

std::optional<TrafficJudge::Verdict> TrafficJudge::judge_vacant(Watched& route, const Facts& facts,
                                                                Instant now) {
  route.vacant_at = now;
  if (!route.vacant_since) route.vacant_since = now;
  route.history.drop_faults();
  route.visits.slide({kVacantVisits, kVisitsRemembered}, now);
  if (const auto visits = route.visits.tally(); visits.requests >= kVacantVisits &&
                                                visits.has_several_visitors(Symptom::errors) &&
                                                route.visits.has_lasted(Symptom::errors))
    route.visited_at = now;
  if (route.visited_at && now - *route.visited_at < kVisitorsGoneAfter) return Verdict{facts.vacancy};
  // To stop a failing service does not help its visitors, so its problem stays until they could be counted.
  return now - *route.vacant_since < kVisitsAwaited ? std::nullopt : std::optional(Verdict{});
}

std::optional<TrafficJudge::Verdict> TrafficJudge::judge(const usage::RouteKey& key, const Facts& facts,
                                                         Instant now) {
  auto& route = watch(key, facts, now);
  route.judged = now;
  if (facts.version) route.history.set_version(*facts.version, now, facts.wall);
  const bool rejected = now < route.rejected_until;
  const auto before = std::exchange(route.instances, facts.instances);
  if (rejected ||
      std::ranges::none_of(before, [&](const auto& one) { return facts.instances.contains(one); })) {
    route.history.restart();
    route.unknown_until = now;
  }
  if (rejected) return Verdict{health::CauseKind::route_closed, route.rejection};
  if (is_vacancy(facts.vacancy)) return judge_vacant(route, facts, now);
  route.vacant_since.reset();
  route.visits.discard();
  if (facts.instances.empty() && is_vacancy(facts.listed) && route.vacant_at &&
      now - *route.vacant_at < kRestartAwaited)
    return std::nullopt;
  route.visited_at.reset();

  route.history.judge({facts.addresses, facts.first_start, facts.wall, facts.losses}, now);
  const auto& faults = route.history.faults();
  if (faults.empty())
    return now < route.unknown_until && !is_vacancy(facts.listed) ? std::nullopt : std::optional(Verdict{});
  if (faults.front().adopted) return std::nullopt;
  return Verdict{cause_of_fault(faults.front()), {}, faults};
}

void TrafficJudge::prune(Instant now) {
  std::erase_if(routes_, [&](const auto& one) { return one.second.judged < now; });
}

}  // namespace core::ingress
