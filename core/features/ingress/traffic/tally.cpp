// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/tally.h"

namespace core::ingress {
namespace {

// Indexes of usage::kLatencyBounds. An answer is slow if it misses the bound after its path's usual one.
constexpr std::size_t kQuickBound = 3, kSecondBound = 4, kLastBound = usage::kLatencyBounds.size() - 1;
constexpr std::uint64_t kKnownPages = 3, kKnownTimes = 5;
constexpr double kRareShare = 0.1, kUnheardShare = 0.01;

double lasting_share(const usage::Traffic& past, std::size_t bound) {
  return ratio_of(slower_than(past, bound) + past.abandoned, served_in(past) + past.abandoned);
}

// Whether a status or an empty page is a fault on this path.
bool is_unusual(Symptom symptom, const usage::Traffic& traffic, const UsualTraffic& usual, PathFacts facts) {
  const auto pages = [&](const usage::Traffic& of) {
    return saturating_minus(served_in(of), symptom == Symptom::blank ? of.blank : 0);
  };
  const auto beside_good = symptom == Symptom::not_found ? usual.good.not_found : 0;
  const auto before = std::max(ratio_of(count_of(symptom, usual.past), usual.past.requests),
                               ratio_of(beside_good, usual.good.requests + beside_good));
  // While the path still has good answers, the outcome depends on the visitor.
  if (pages(traffic) > 0 || pages(usual.good) < (facts.root ? 1 : kKnownPages) || before >= 0.5) return false;
  if (facts.unnamed)
    return symptom == Symptom::not_found && facts.released && usual.good.requests >= kEstablishedPast;
  // An expired session or an empty queue also causes the other symptoms, so they need more than a known path.
  return symptom == Symptom::not_found || (facts.released && before < kRareShare) ||
         (facts.root && usual.past.requests >= kEstablishedPast && before < kUnheardShare);
}

}  // namespace

double ratio_of(std::uint64_t part, std::uint64_t whole) {
  return static_cast<double>(part) / static_cast<double>(std::max<std::uint64_t>(whole, 1));
}

void RequestTally::add(const RequestTally& other) {
  requests += other.requests;
  served += other.served;
  unavailable += other.unavailable;
  timed += other.timed;
  unproven += other.unproven;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    counts[i] += other.counts[i];
    add_visitors(visitors[i], other.visitors[i]);
  }
}

std::uint64_t RequestTally::failed() const {
  std::uint64_t out = 0;
  for (const auto symptom : kSymptoms) out += symptom == Symptom::slow ? 0 : hurt(symptom);
  return out;
}

std::uint64_t RequestTally::at_risk(Symptom symptom) const {
  return symptom == Symptom::slow || symptom == Symptom::abandoned ? timed : requests;
}

double RequestTally::share(Symptom symptom) const { return ratio_of(hurt(symptom), at_risk(symptom)); }

bool RequestTally::has_several_visitors(Symptom symptom) const {
  return visitors[static_cast<std::size_t>(symptom)].size() >= kSeveralVisitors;
}

std::optional<std::size_t> usual_bound(const UsualTraffic& usual) {
  for (auto bound = kQuickBound; bound < kLastBound; ++bound)
    if (usual.good.requests >= slower_than(usual.good, bound) + kKnownTimes &&
        lasting_share(usual.past, bound) < kRareShare)
      return bound;
  return std::nullopt;
}

RequestTally tally_of(const usage::PathSample& sample, const UsualTraffic& usual, PathFacts facts) {
  using enum Symptom;
  const auto& traffic = sample.traffic;
  RequestTally out{.served = served_in(traffic), .unavailable = traffic.unavailable};
  for (const auto symptom : {errors, broken, looped}) out.hurt(symptom) = count_of(symptom, traffic);
  for (const auto symptom : {not_found, refused, blank, redirected})
    if (is_unusual(symptom, traffic, usual, facts)) out.hurt(symptom) = count_of(symptom, traffic);

  const auto bound = usual_bound(usual);
  const auto quick = saturating_minus(out.served, slower_than(traffic, kSecondBound));

  const bool is_page = bound || (facts.root && lasting_share(usual.past, kSecondBound) < kRareShare);
  if (is_page) out.hurt(abandoned) = traffic.abandoned;
  if (bound) out.hurt(slow) = std::min(out.served, slower_than(traffic, *bound + 1));
  out.timed = (bound ? out.served : quick) + out.hurt(abandoned);
  // A long poll answers at once while it has news, so only an established past tells it from a page.
  if (usual.past.requests < kEstablishedPast) out.unproven = out.hurt(abandoned) + out.hurt(slow);

  out.served = saturating_minus(out.served, out.hurt(blank));
  out.requests = out.served + out.failed() + count_of(redirected, traffic) - out.hurt(redirected);
  for (const auto symptom : kSymptoms)
    if (const auto met = sample.visitors.find(std::string(to_word(symptom)));
        met != sample.visitors.end() && out.hurt(symptom) > 0)
      add_visitors(out.visitors[static_cast<std::size_t>(symptom)], met->second);
  return out;
}

}  // namespace core::ingress
