// SPDX-License-Identifier: MPL-2.0
#include "core/watch/disk_trend.h"

#include <algorithm>

namespace core::watch {
namespace {

constexpr std::size_t kTrendParts = 4;
constexpr std::uint64_t kForecastReach = 10;
// A loss is steady if each part of the window has at least a third of its even share.
constexpr std::uint64_t kSteadyShare = 3 * kTrendParts;

}  // namespace

void DiskTrend::add(std::uint64_t free_bytes, Instant now) {
  free_bytes_ = free_bytes;
  for (std::size_t i = 0; i < kWindows.size(); ++i) {
    auto& samples = samples_.at(i);
    if (!samples.empty() && now - samples.back().at < kWindows.at(i) / std::int64_t{kTrendParts}) continue;
    samples.push_back({now, free_bytes});
    if (samples.size() > kTrendParts + 1) samples.erase(samples.begin());
  }
}

std::optional<DiskTrend::Forecast> DiskTrend::forecast(bool was_filling) const {
  std::optional<Forecast> out;
  for (std::size_t i = 0; i < kWindows.size(); ++i) {
    const auto& samples = samples_.at(i);
    if (samples.size() <= kTrendParts || samples.front().free_bytes <= samples.back().free_bytes) continue;
    const auto loss = samples.front().free_bytes - samples.back().free_bytes;
    const auto pauses = [&](const Sample& a, const Sample& b) {
      return a.free_bytes <= b.free_bytes + loss / kSteadyShare;
    };
    // A long window takes its next sample late, and must not outlast the freeing of space.
    if (std::ranges::adjacent_find(samples, pauses) != samples.end() ||
        free_bytes_ > samples.back().free_bytes + loss / kTrendParts ||
        free_bytes_ / (kForecastReach * (was_filling ? 2 : 1)) >= loss)
      continue;
    const auto seconds = static_cast<std::uint64_t>((samples.back().at - samples.front().at) / 1s);
    const auto rate = std::max<std::uint64_t>(loss / seconds, 1);
    // The shortest window has the present rate.
    if (!out) out = Forecast{rate, std::chrono::seconds(free_bytes_ / rate)};
    out->observed = kWindows.at(i);
  }
  return out;
}

}  // namespace core::watch
