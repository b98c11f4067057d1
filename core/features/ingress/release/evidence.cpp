// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/evidence.h"

#include <algorithm>
#include <cmath>
#include <format>

namespace core::ingress {
namespace {

constexpr int kSlowerBy = 5;
constexpr double kShareMargin = 0.02;
// The G-test exceeds this by chance about once in 10,000 times.
constexpr double kSignificantG = 15;

// A service that lacks GET answers 501, which is no failure in itself.
bool has_failed(const ProbeResult& result) {
  if (result.end == ProbeEnd::answered) return result.status >= 500 && result.status != 501;
  return result.end != ProbeEnd::redirect_loop;
}

std::string outcome_text(const ProbeResult& result) {
  if (result.end == ProbeEnd::unreachable) return "gets no connection";
  if (result.end == ProbeEnd::broke_off) return "breaks off";
  if (result.end == ProbeEnd::timed_out) return "hangs for " + format_duration(kProbeTimeout);
  if (result.end == ProbeEnd::redirect_loop) return "redirects in a loop";
  return std::format("gets {} in {} ms", result.status, result.took / 1ms);
}

std::optional<FindingKind> kind_of_fault(const ProbeResult& result, const ProbeResult& old) {
  using enum FindingKind;
  if (has_failed(old)) return std::nullopt;
  if (result.end == ProbeEnd::timed_out)
    return old.took < kProbeTimeout / 2 ? std::optional(hanging) : std::nullopt;
  if (has_failed(result) || (result.status == 501 && old.status != 501)) return failing;
  if (old.end == ProbeEnd::redirect_loop) return std::nullopt;
  if (result.end == ProbeEnd::redirect_loop) return redirect_loop;
  if (result.status == 404 && old.status != 404) return not_found;
  if (result.took > kSlowRequest && result.took > kSlowerBy * old.took) return slow;
  return std::nullopt;
}

double share_in(const RequestCounts& counts, CountedEvidence::Part part) {
  return static_cast<double>(counts.*part) / static_cast<double>(std::max<std::uint64_t>(counts.requests, 1));
}

// The log-likelihood of the counts, if their own share is the true one.
double log_likelihood(const RequestCounts& counts, CountedEvidence::Part part) {
  const auto share = share_in(counts, part);
  if (share <= 0 || share >= 1) return 0;
  return static_cast<double>(counts.requests) * (share * std::log(share) + (1 - share) * std::log(1 - share));
}

RequestCounts sum_of(RequestCounts a, const RequestCounts& b) {
  a.add(b);
  return a;
}

}  // namespace

bool is_flawless(const ProbeResults& results) {
  return std::ranges::none_of(
      results, [](const ProbeResult& one) { return kind_of_fault(one, {.status = 200}).has_value(); });
}

std::optional<ProbeFault> worst_fault(const ProbeResults& results, const ProbeResults& old) {
  std::optional<ProbeFault> out;
  for (const auto& result : results) {
    const auto same = std::ranges::find(old, result.name, &ProbeResult::name);
    const auto kind = same == old.end() ? std::nullopt : kind_of_fault(result, *same);
    if (!kind || (out && out->kind >= *kind)) continue;
    out = {*kind, result.end == ProbeEnd::unreachable || result.status == 502 || result.status == 503,
           std::format("GET {} {} at the new instance, and {} at the old one", result.name,
                       outcome_text(result), outcome_text(*same))};
  }
  return out;
}

bool CountedEvidence::is_worse(Part part) const {
  return beside.requests + earlier.requests > 0 &&
         share_in(fresh, part) > 2 * std::max(share_in(beside, part), share_in(earlier, part)) + kShareMargin;
}

bool CountedEvidence::is_proof(Part part, std::uint64_t at_least) const {
  if (fresh.*part < at_least || !is_worse(part)) return false;
  const auto old = sum_of(beside, earlier);
  const auto apart = log_likelihood(fresh, part) + log_likelihood(old, part);
  return 2 * (apart - log_likelihood(sum_of(fresh, old), part)) >= kSignificantG;
}

std::string CountedEvidence::describe(Part part, std::string_view did) const {
  const auto old = sum_of(beside, earlier);
  return std::format("{} of {} requests of visitors {} at the new instances, and {} of {} at the old ones",
                     fresh.*part, fresh.requests, did, old.*part, old.requests);
}

}  // namespace core::ingress
