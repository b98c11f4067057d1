// SPDX-License-Identifier: MPL-2.0
#include "core/usage/advice.h"

#include <algorithm>
#include <cmath>
#include <format>

namespace core::usage {
namespace {

constexpr double kSecondsToGrow = 300, kSecondsToShrink = 3600;
constexpr std::uint64_t kRunsToJudge = 10;
constexpr double kHeadroom = 1.3, kGrowthWhenCapped = 1.5;
constexpr double kTight = 0.9;  // of the reserved memory
constexpr double kOftenThrottled = 0.1;
// Smaller changes are not worth a restart.
constexpr std::int64_t kCpuGrain = 50, kMemoryGrain = 32;

std::int64_t round_up(double value, std::int64_t grain) {
  return grain * std::max<std::int64_t>(std::llround(std::ceil(value / static_cast<double>(grain))), 1);
}

bool is_known_for(const Fit& fit, double seconds) {
  return fit.longest_seconds >= seconds || (fit.runs >= kRunsToJudge && fit.use.seconds >= kSecondsToGrow);
}

bool is_wasted(std::int64_t reserved, std::int64_t enough, std::int64_t grain) {
  return enough <= reserved / 2 && reserved - enough >= 2 * grain;
}

void advise_memory(const Fit& fit, Advice& out) {
  const auto reserved = fit.reserved.memory_mb;
  const auto peak = fit.use.memory_peak_mb;
  const auto enough = round_up(peak * kHeadroom, kMemoryGrain);
  // With memory_max, peaks above the reservation are intended.
  const bool may_burst = fit.reserved.memory_max_mb > reserved || fit.reserved.memory_max_mb < 0;
  if (const auto kills = fit.use.oom_kills; kills > 0) {
    const auto limit = static_cast<double>(std::max(reserved, fit.reserved.memory_max_mb));
    out.memory_mb = std::max(enough, round_up(limit * kGrowthWhenCapped, kMemoryGrain));
    out.reasons.push_back(std::format("{} OOM kill{}", kills, kills == 1 ? "" : "s"));
  } else if ((is_known_for(fit, kSecondsToGrow) &&
              (may_burst ? fit.use.memory_mb : peak) > kTight * static_cast<double>(reserved)) ||
             (is_known_for(fit, kSecondsToShrink) && is_wasted(reserved, enough, kMemoryGrain))) {
    out.memory_mb = enough;
    out.reasons.push_back(std::format("memory peaks at {:.0f} of {} MiB", peak, reserved));
  }
}

void advise_cpu(const Fit& fit, Advice& out) {
  const auto reserved = fit.reserved.cpu;
  if (fit.reserved.cores > 0 || !is_known_for(fit, kSecondsToGrow)) return;
  const auto enough = round_up(fit.cpu_busy * kHeadroom, kCpuGrain);
  if (const auto share = fit.use.throttled_share(); share >= kOftenThrottled) {
    out.cpu = std::max(enough, round_up(static_cast<double>(reserved) * kGrowthWhenCapped, kCpuGrain));
    out.reasons.push_back(std::format("throttled {:.0f} % of the time", 100 * share));
  } else if (fit.use.cpu > static_cast<double>(reserved) ||
             (is_known_for(fit, kSecondsToShrink) && is_wasted(reserved, enough, kCpuGrain))) {
    out.cpu = std::max(enough, round_up(fit.use.cpu * kHeadroom, kCpuGrain));
    out.reasons.push_back(
        std::format("uses {:.0f} of {} MHz when busy", std::max(fit.cpu_busy, fit.use.cpu), reserved));
  }
}

}  // namespace

std::optional<Advice> advise(const Fit& fit) {
  // Some drivers measure nothing.
  if (fit.use.memory_peak_mb == 0 && fit.use.oom_kills == 0) return std::nullopt;
  Advice out;
  advise_cpu(fit, out);
  advise_memory(fit, out);
  return out.reasons.empty() ? std::nullopt : std::optional(std::move(out));
}

}  // namespace core::usage
