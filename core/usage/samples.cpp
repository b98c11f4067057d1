// SPDX-License-Identifier: MPL-2.0
#include "core/usage/samples.h"

#include <algorithm>

namespace core::usage {
namespace {

constexpr std::int64_t kNsPerMs = 1'000'000;

// Without a control group, the totals fall when a process ends.
std::int64_t growth(std::uint64_t before, std::uint64_t now) {
  return static_cast<std::int64_t>(now - std::min(before, now));
}

}  // namespace

WallTime interval_of(WallTime time, Duration interval) { return {time.ns - time.ns % interval.count()}; }

void Sums::add(const Sums& other) {
  ms += other.ms;
  cpu_mhz_ms += other.cpu_mhz_ms;
  memory_kib_ms += other.memory_kib_ms;
  memory_peak_kib = std::max(memory_peak_kib, other.memory_peak_kib);
  throttled_ms += other.throttled_ms;
  oom_kills += other.oom_kills;
}

Use Sums::use() const {
  const auto mean = [&](std::int64_t sum) {
    return ms > 0 ? static_cast<double>(sum) / static_cast<double>(ms) : 0;
  };
  return {.seconds = static_cast<double>(ms) / 1000,
          .cpu = mean(cpu_mhz_ms),
          .cpu_peak = mean(cpu_mhz_ms),
          .memory_mb = mean(memory_kib_ms) / 1024,
          .memory_peak_mb = static_cast<double>(memory_peak_kib) / 1024,
          .throttled_seconds = static_cast<double>(throttled_ms) / 1000,
          .oom_kills = static_cast<std::uint64_t>(oom_kills)};
}

Sums& Recorder::pending(const Series& series, WallTime wall) {
  const auto time = interval_of(wall, kTiers.front().interval);
  const auto [place, added] = pending_.try_emplace({{series.alloc, series.task}, time});
  if (added) place->second = {series, time, {}};
  return place->second.sums;
}

void Recorder::add(const Series& series, const Counters& counters, Instant now, WallTime wall) {
  const auto [place, added] = last_.try_emplace({series.alloc, series.task});
  auto [before, read_at] = std::exchange(place->second, {counters, now});
  if (added || before.run != counters.run) {
    if (!counters.age) return;
    before = {};
    read_at = now - *counters.age;
  }
  const auto ms = std::max<std::int64_t>((now - read_at).count() / kNsPerMs, 1);
  const auto kib = static_cast<std::int64_t>(counters.memory_bytes / 1024);
  pending(series, wall)
      .add({.ms = ms,
            .cpu_mhz_ms = growth(before.cpu_ns, counters.cpu_ns) / 1000 * core_mhz_ / 1000,
            .memory_kib_ms = kib * ms,
            .memory_peak_kib = kib,
            .throttled_ms = std::min(growth(before.throttled_ns, counters.throttled_ns) / kNsPerMs, ms),
            .oom_kills = growth(before.oom_kills, counters.oom_kills)});
}

// Drivers also say "OOM killed" of a run that only lost a child earlier, which has been counted.
void Recorder::end(const Series& series, bool oom_killed, WallTime wall) {
  const auto last = last_.extract({series.alloc, series.task});
  if (oom_killed && (!last || last.mapped().first.oom_kills == 0)) ++pending(series, wall).oom_kills;
}

std::vector<Sample> Recorder::take() {
  std::vector<Sample> out;
  for (auto& [key, sample] : std::exchange(pending_, {})) out.push_back(std::move(sample));
  return out;
}

}  // namespace core::usage
