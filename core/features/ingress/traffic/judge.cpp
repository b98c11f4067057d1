// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/judge.h"

#include <algorithm>

#include "core/features/ingress/traffic/meter.h"

namespace core::ingress {
namespace {

using usage::Traffic;

constexpr Duration kJudgedSpan = 30s, kLastingSpan = 19s, kTrafficRemembered = 15min;
constexpr std::uint64_t kJudgedRequests = 5, kEvidence = 3;
constexpr double kErrorShare = 0.1, kMajority = 0.5;

std::uint64_t counted(const Traffic& one) { return one.requests - std::min(one.requests, one.refused); }
std::uint64_t failures(const Traffic& one) { return one.errors + one.abandoned; }
double share_of(std::uint64_t part, const Traffic& all) {
  return static_cast<double>(part) / static_cast<double>(std::max<std::uint64_t>(counted(all), 1));
}

void add_sample(usage::RouteSample& sum, const usage::RouteSample& more) {
  sum.traffic.add(more.traffic);
  for (const auto& [address, traffic] : more.instances) sum.instances[address].add(traffic);
}

// `open`: the route has a problem already.
TrafficJudge::Verdict verdict_on(const usage::RouteSample& sum, bool open) {
  using enum health::CauseKind;
  const auto reaches = [&](std::uint64_t part, const Traffic& all, double share) {
    return open ? share_of(part, all) >= share / 2 : part >= kEvidence && share_of(part, all) >= share;
  };
  const auto& all = sum.traffic;
  const bool most = share_of(failures(all), all) > kMajority;
  const bool any_sound = std::ranges::any_of(sum.instances, [](const auto& one) {
    return counted(one.second) >= kEvidence && share_of(failures(one.second), one.second) < kErrorShare;
  });
  for (const auto& [address, traffic] : sum.instances)
    if (any_sound && reaches(failures(traffic), traffic, kMajority))
      return {.cause = replica_failing, .subject = address};
  if (reaches(all.abandoned, all, kMajority)) return {requests_hanging, true};
  if (reaches(all.errors, all, kErrorShare))
    return {requests_failing, most, 2 * all.unavailable > all.errors};
  return {};
}

}  // namespace

void TrafficJudge::note(const usage::RouteSample& sample, Instant now) {
  const auto known = routes_.find(sample.route);
  if (known == routes_.end()) return;
  auto& history = known->second;
  if (!sample.rejection.empty()) {
    history.rejection = sample.rejection;
    history.rejected_until = now + 3 * kReadingsApart;
  }
  if (counted(sample.traffic) == 0) return;
  history.has_served |= counted(sample.traffic) > failures(sample.traffic);
  history.unknown_until =
      std::min(history.unknown_until, now + 2 * kReadingsApart);  // all proxies report by then
  if (history.intervals.empty() || now - history.intervals.front().began >= kReadingsApart / 2)
    history.intervals.push_front({now});
  add_sample(history.intervals.front().sample, sample);
}

std::optional<TrafficJudge::Verdict> TrafficJudge::judge(const usage::RouteKey& route, const Facts& facts,
                                                         Instant now) {
  const bool was_closed = facts.listed == health::CauseKind::route_closed;
  auto& history =
      routes_
          .try_emplace(route,
                       History{{}, facts.instances, now + (was_closed ? kJudgedSpan : kTrafficRemembered)})
          .first->second;
  auto& intervals = history.intervals;
  history.judged = now;
  const bool rejected = now < history.rejected_until;
  const auto before = std::exchange(history.instances, facts.instances);
  if (rejected ||
      std::ranges::none_of(before, [&](const auto& one) { return facts.instances.contains(one); })) {
    intervals.clear();
    history.unknown_until = now;
  }
  if (rejected)
    return Verdict{.cause = health::CauseKind::route_closed, .most = true, .subject = history.rejection};
  if (now < history.unknown_until) return std::nullopt;

  usage::RouteSample sum;
  std::vector<Instant> failing;
  auto at = intervals.begin();
  for (bool enough = false; !enough && at != intervals.end() && now - at->began < kTrafficRemembered; ++at) {
    add_sample(sum, at->sample);
    if (failures(at->sample.traffic) > 0) failing.push_back(at->began);
    enough = counted(sum.traffic) >= kJudgedRequests &&
             intervals.front().began - at->began >= kJudgedSpan - kReadingsApart;
  }
  intervals.erase(at, intervals.end());
  const bool starting =
      facts.first_start && !history.has_served && sum.traffic.errors == sum.traffic.unavailable;
  if (starting) intervals.clear();
  const bool open = facts.listed != health::CauseKind::none && !was_closed;
  if (starting || failing.empty() || (!open && failing.front() - failing.back() < kLastingSpan))
    return Verdict{};
  return verdict_on(sum, open);
}

void TrafficJudge::prune(Instant now) {
  std::erase_if(routes_, [&](const auto& one) { return one.second.judged < now; });
}

}  // namespace core::ingress
