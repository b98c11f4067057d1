// SPDX-License-Identifier: MPL-2.0
// Computes the CPU use of tasks from counters, for occasional requests. The first answer is the average since
// the task started; the next ones cover the time since the last request, unless that is too short.
#pragma once

#include <cstdint>
#include <map>

#include "core/base/time.h"
#include "core/client/records.h"

namespace agent::http {

class UseRates {
 public:
  struct Counters {
    std::uint64_t user_ns = 0, system_ns = 0;
  };
  // In processors: above 1 if several are used.
  struct Rates {
    double user = 0, system = 0;
  };
  // `age`: how long the task has been running.
  Rates of(const core::client::TaskId& task, Counters counters, core::Duration age, core::Instant now);
  std::size_t size() const { return samples_.size(); }

 private:
  struct Sample {
    core::Instant at;
    Counters counters;
    Rates rates;
  };
  void forget_old(core::Instant now);

  std::map<core::client::TaskId, Sample> samples_;
};

}  // namespace agent::http
