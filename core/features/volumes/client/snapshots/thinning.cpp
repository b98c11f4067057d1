// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/snapshots/thinning.h"

#include <algorithm>
#include <optional>

#include "core/base/limits/snapshots.h"

namespace core::client::snapshots {
namespace {

struct Tier {
  Duration from_age, interval;
};
// Each interval is a multiple of the next.
constexpr Tier kTiers[] = {{48h, 6h}, {6h, 1h}, {1h, 10min}, {15min, 1min}, {2min, 10s}};

// The start of the interval that the snapshot competes for. A young one has an interval of its own.
std::int64_t interval_of(WallTime time, WallTime now) {
  for (const auto& tier : kTiers)
    if (now - time >= tier.from_age) return time.ns - time.ns % tier.interval.count();
  return time.ns;
}

}  // namespace

std::vector<WallTime> surplus(const std::vector<model::VolumeSnapshot>& all, Duration keep, WallTime now) {
  std::vector<WallTime> out;
  auto marks = static_cast<std::size_t>(
      std::ranges::count_if(all, [](const auto& one) { return one.before.has_value(); }));
  std::optional<WallTime> last_kept;
  for (const auto& one : all) {
    const auto time = one.time.at;
    const bool is_marked = one.before && marks-- <= limits::kDeploymentSnapshotsMax;
    if (now - time > keep || (!is_marked && last_kept && last_kept->ns >= interval_of(time, now)))
      out.push_back(time);
    else
      last_kept = time;
  }
  return out;
}

}  // namespace core::client::snapshots
