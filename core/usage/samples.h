// SPDX-License-Identifier: MPL-2.0
// What a node stores of the use of its tasks: sums over intervals, at three resolutions. Sums can be added
// up, so each measurement goes into all three at once, and thinning is only the removal of old rows.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/limits.h"
#include "core/usage/report.h"

namespace core::usage {

struct Tier {
  Duration interval, kept;
};
inline constexpr std::array<Tier, 3> kTiers{{{std::chrono::seconds(30), std::chrono::hours(6)},
                                             {std::chrono::minutes(5), std::chrono::hours(72)},
                                             {std::chrono::minutes(30), limits::kUsageKept}}};

// The beginning of the interval that contains `time`.
WallTime interval_of(WallTime time, Duration interval);

// A task of an allocation; all texts are empty for the machine itself.
struct Series {
  std::string alloc, task;
  std::string ns = {}, job = {}, parent = {}, group = {}, name = {};
  std::uint64_t index = 0;  // the allocation's CreateIndex
  Size reserved = {};
};
using SeriesKey = std::pair<std::string, std::string>;  // allocation and task

struct Sums {
  std::int64_t ms = 0;  // that were measured
  std::int64_t cpu_mhz_ms = 0, memory_kib_ms = 0, memory_peak_kib = 0, throttled_ms = 0, oom_kills = 0;
  void add(const Sums& other);
  Use use() const;
};

struct Sample {
  Series series;
  WallTime time;  // the beginning of an interval of the finest tier
  Sums sums;
};

// The totals of one run of a task.
struct Counters {
  std::uint64_t run = 0;  // differs after each restart
  // How long the run has lasted. Unset: it began before this agent, so its past may be stored already.
  std::optional<Duration> age = {};
  std::uint64_t cpu_ns = 0, throttled_ns = 0, oom_kills = 0, memory_bytes = 0;
};

// Turns totals into samples, and keeps those until they are written.
class Recorder {
 public:
  explicit Recorder(std::int64_t core_mhz) : core_mhz_(core_mhz) {}

  void add(const Series& series, const Counters& counters, Instant now, WallTime wall);
  // The run is over. Its counters are gone with it, so the kill of its main process is counted here.
  void end(const Series& series, bool oom_killed, WallTime wall);
  std::vector<Sample> take();

 private:
  Sums& pending(const Series& series, WallTime wall);

  std::int64_t core_mhz_;
  std::map<SeriesKey, std::pair<Counters, Instant>> last_;
  std::map<std::pair<SeriesKey, WallTime>, Sample> pending_;
};

}  // namespace core::usage
