// SPDX-License-Identifier: MPL-2.0
// The resource usage of each task in the last hour, ended tasks included. It is kept in memory only, 2 KB for
// each task, and begins again with the agent.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/client/records.h"

namespace agent::client {

class UseHistory {
 public:
  static constexpr core::Duration kEvery = std::chrono::seconds(30);

  struct Point {
    core::Instant at;
    std::optional<double> processors;  // on average since the point before; none if the task began since
    std::uint64_t rss_bytes = 0;
  };
  // Whether it is time for a round: begin(), then add() for each running task.
  bool due(core::Instant now) const { return !round_ || now - *round_ >= kEvery; }
  void begin(core::Instant now);
  // `cpu_ns`: since the task began.
  void add(const core::client::TaskId& task, std::uint64_t cpu_ns, std::uint64_t rss_bytes);
  // By task, oldest first.
  std::map<std::string, std::vector<Point>> of(const core::AllocId& alloc) const;

 private:
  struct Sample {
    core::Instant at;
    float processors = 0;  // negative: not known
    std::uint32_t rss_kib = 0;
  };
  struct Line {
    std::vector<Sample> samples;
    std::uint64_t cpu_ns = 0;  // at the last one
  };

  std::optional<core::Instant> round_;
  std::map<core::client::TaskId, Line> lines_;
};

}  // namespace agent::client
