// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/judge.h"

#include <algorithm>

#include "core/base/limits/ingress.h"

namespace core::ingress {
namespace {

constexpr Duration kStepsApart = 500ms;
// How long probes must fail, how long if the instance may be starting, and how long a silent node is awaited.
constexpr Duration kFaultLasts = 10s, kStartTakes = 30s, kProbesAwaited = 30s;
constexpr Duration kWatchTime = 10s, kDoubtfulWatchTime = 45s, kOldAnswersAwaited = 5s;
constexpr Duration kRoutesArrive = 1s, kPauseTime = 12s;
constexpr std::uint64_t kRequestsOfVisitedSite = 5, kFaultsAsProof = 5, kFaultsOfLongWatch = 3,
                        kOldAnswersAsProof = 3;
// A long watch, as of canaries, begins anew after so many requests, so that a late fault is not diluted.
constexpr std::uint64_t kWindowRequests = 1000;
// By how many requests a new instance must lag: to be watched for longer, and to be paused.
constexpr double kLagSuspected = 4, kLagPaused = 10, kLagShare = 0.6;

ProbeResults bounded_results(ProbeResults results) {
  results.resize(std::min(results.size(), limits::kReleaseRootsMax + limits::kReleasePathsMax));
  for (auto& one : results) one.name.resize(std::min(one.name.size(), 2 * limits::kReleasePathBytesMax));
  return results;
}

}  // namespace

void ReleaseJudge::note(const NodeId& node, const ReleaseSample& sample, Instant now) {
  before_by_node_[node] = sample.before;
  for (const auto& [alloc, counts, probes] : sample.instances) {
    const auto ended = serving_since_ && now >= turns_.from ? counts.requests + counts.shared : 0;
    if (facts_.references.contains(alloc)) {
      (serving_since_ ? beside_ : earlier_).add(counts);
      turns_.old += ended - std::min(ended, counts.not_found);  // the new release may have a long poll there
      if (!probes.empty()) reference_results_ = bounded_results(probes), reference_results_at_ = now;
    } else if (admitted_.contains(alloc)) {
      fresh_[alloc].add(counts);
      turns_.fresh += ended;
    } else if (const auto trial = trials_.find(alloc); trial != trials_.end() && !probes.empty()) {
      trial->second.results = bounded_results(probes);
      if (trial->second.rounds++ == 0) trial->second.first_results = now;
    }
  }
}

Release ReleaseJudge::step(Release release, Facts facts, Instant now) {
  facts_ = std::move(facts);
  began_ = began_.value_or(now);
  next_step_ = now + kStepsApart;
  RequestCounts before;
  for (const auto& [node, counts] : before_by_node_) before.add(counts);
  if (before.requests > release.before.requests && release.admitted.empty()) release.before = before;
  before_ = release.before;
  take_baseline(release, now);

  const auto known = std::exchange(admitted_, {});
  for (const auto& candidate : facts_.candidates) {
    if (!is_among(release.admitted, candidate.alloc)) try_candidate(release, candidate, now);
    if (is_among(release.admitted, candidate.alloc)) admitted_.insert(candidate.alloc);
  }
  if (known != admitted_) {
    if (!serving_since_) serving_since_ = now;
    turns_ = {now + kRoutesArrive};
    // Old and new instances are compared over the same time, unless that would discard a suspicion.
    if (!evidence().is_worse(&RequestCounts::failed)) begin_window();
  }
  if (serving_since_) {
    judge_counts(release, now);
    judge_turns(release, now);
    decide_watch(release, now);
  }
  if (release.failure) {
    release.stage = ReleaseStage::failed;
    release.admitted.clear();
    release.paused = false;
    next_step_.reset();
  }
  return release;
}

void ReleaseJudge::take_baseline(Release& release, Instant now) const {
  const bool awaited =
      reference_results_.empty() && !facts_.references.empty() && facts_.references_have_probes;
  if (release.has_baseline || (awaited && now - *began_ < kProbesAwaited)) return;
  release.has_baseline = true;
  release.baseline = reference_results_;
  if (awaited)
    find(release, {FindingKind::unchecked, {}, "no node has reported how the old instance answers"});
}

void ReleaseJudge::try_candidate(Release& release, const Candidate& candidate, Instant now) {
  const auto admit = [&] { release.admitted.push_back(candidate.alloc); };
  auto& trial = trials_[candidate.alloc];
  if (!candidate.ready && !candidate.healthy) {
    trial = {};
    return;
  }
  trial.awaited = trial.awaited.value_or(now);
  if (candidate.ready && !candidate.has_probes) return admit();
  const bool overdue = now - *trial.awaited >= kProbesAwaited;
  if (trial.rounds == 0) {
    if (!overdue) return;
    find(release,
         {FindingKind::unchecked, candidate.alloc, "no node has reported how a new instance answers"});
    return admit();
  }
  if (is_flawless(trial.results)) return admit();
  if (!release.has_baseline) return;
  const bool has_live = !facts_.references.empty() && !reference_results_.empty();
  const auto fault = worst_fault(trial.results, has_live ? reference_results_ : release.baseline);
  if (!fault) return admit();

  // The old instance must have answered well after the new one has failed.
  const bool confirmed = facts_.references.empty() || reference_results_at_ > trial.first_results;
  const auto lasts = fault->kind < FindingKind::hanging ? Duration::zero()
                     : fault->may_be_starting           ? kStartTakes
                                                        : kFaultLasts;
  const auto rounds = fault->kind == FindingKind::hanging || fault->kind == FindingKind::slow ? 2 : 3;
  const bool repeated = confirmed && trial.rounds >= rounds;
  if (now - trial.first_results < lasts || (!repeated && !overdue)) return;
  find(release, {fault->kind, candidate.alloc, fault->text});
  if (!release.failure) admit();
}

void ReleaseJudge::begin_window() {
  earlier_.add(std::exchange(beside_, {}));
  fresh_.clear();
}

CountedEvidence ReleaseJudge::evidence() const {
  CountedEvidence out{.beside = beside_, .earlier = earlier_};
  out.earlier.add(before_);
  for (const auto& [alloc, counts] : fresh_) out.fresh.add(counts);
  return out;
}

void ReleaseJudge::judge_counts(Release& release, Instant now) {
  const auto counts = evidence();
  const auto served_for = now - *serving_since_;
  if (!facts_.references.empty() && counts.beside.requests < kOldAnswersAsProof &&
      served_for < kOldAnswersAwaited)
    return;
  const auto judge = [&](FindingKind kind, CountedEvidence::Part part, std::uint64_t least, const char* did) {
    if (counts.is_proof(part, least)) find(release, counted_finding(kind, part, counts.describe(part, did)));
  };
  const bool last_chance = served_for >= kDoubtfulWatchTime && !release.watched;
  judge(FindingKind::failing, &RequestCounts::failed, last_chance ? kFaultsOfLongWatch : kFaultsAsProof,
        "get 5xx, break off or hang");
  judge(FindingKind::not_found, &RequestCounts::not_found, kFaultsAsProof, "get 404");
  judge(FindingKind::slow, &RequestCounts::slow, kFaultsAsProof, "take more than a second");
  if (counts.fresh.requests >= kWindowRequests && !counts.is_worse(&RequestCounts::failed)) begin_window();
}

// Requests that last, such as long polls, end first at the instances that got them first.
bool ReleaseJudge::lags_by(double requests) const {
  auto old = evidence().earlier;
  old.add(beside_);
  const auto serving = std::ranges::count_if(
      facts_.candidates, [&](const Candidate& one) { return one.ready && admitted_.contains(one.alloc); });
  if (!facts_.in_turns || facts_.references.empty() || serving == 0 || 10 * old.slow > old.requests)
    return false;
  const auto of_old = static_cast<double>(turns_.old) / static_cast<double>(facts_.references.size());
  const auto of_new = static_cast<double>(turns_.fresh) / static_cast<double>(serving);
  return of_old - of_new >= requests && of_new < kLagShare * of_old;
}

void ReleaseJudge::judge_turns(Release& release, Instant now) {
  if (release.paused) {
    paused_at_ = paused_at_.value_or(now);
    release.paused = now - *paused_at_ < kPauseTime;
    turns_ = {now + kRoutesArrive};
  } else if (lags_by(kLagPaused) && !paused_at_) {
    release.paused = true;
    paused_at_ = now;
  } else if (lags_by(kLagPaused) && now - turns_.from >= kProbeTimeout) {
    find(release, counted_finding(FindingKind::hanging, &RequestCounts::requests,
                                  "requests of visitors hang: the new instances have ended " +
                                      std::to_string(turns_.fresh) + " while the old ones have ended " +
                                      std::to_string(turns_.old)));
  }
}

void ReleaseJudge::decide_watch(Release& release, Instant now) const {
  const auto counts = evidence();
  const auto served_for = now - *serving_since_;
  const bool has_visitors =
      counts.earlier.requests + counts.earlier.shared + counts.beside.requests >= kRequestsOfVisitedSite;
  const bool resumed_lately = paused_at_ && now - *paused_at_ < kPauseTime + kWatchTime;
  const bool suspected = counts.is_worse(&RequestCounts::failed) || lags_by(kLagSuspected) || resumed_lately;
  const bool long_enough = !has_visitors || served_for >= kWatchTime || !release.proven.empty();
  release.watched = facts_.near_deadline || served_for >= kDoubtfulWatchTime || (long_enough && !suspected);
  // Once the old instances are gone, those that have passed are the measure for the last new ones.
  const bool any_untried = admitted_.size() < facts_.candidates.size();
  if (!release.watched || release.failure || facts_.any_outgoing || !any_untried) return;
  for (const auto& one : facts_.candidates)
    if (one.healthy && admitted_.contains(one.alloc)) release.proven.push_back(one.alloc);
}

// Names the instance with the most such requests.
ReleaseFinding ReleaseJudge::counted_finding(FindingKind kind, CountedEvidence::Part part,
                                             std::string text) const {
  ReleaseFinding out{.kind = kind, .text = std::move(text)};
  std::uint64_t most = 0;
  for (const auto& candidate : facts_.candidates) {
    const auto counts = fresh_.find(candidate.alloc);
    const auto count = counts == fresh_.end() ? 0 : counts->second.*part;
    if (!admitted_.contains(candidate.alloc) || (!out.alloc.empty() && count <= most)) continue;
    most = count;
    out.alloc = candidate.alloc;
    out.addresses = candidate.addresses;
  }
  return out;
}

// Keeps the first failure, and the first warning of each kind.
void ReleaseJudge::find(Release& release, ReleaseFinding finding) const {
  const auto kind = finding.kind;
  if (kind >= FindingKind::hanging || (facts_.strict && kind != FindingKind::unchecked)) {
    if (!release.failure) release.failure = std::move(finding);
  } else if (std::ranges::count(release.warnings, kind, &ReleaseFinding::kind) == 0) {
    release.warnings.push_back(std::move(finding));
  }
}

}  // namespace core::ingress
