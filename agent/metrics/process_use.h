// SPDX-License-Identifier: MPL-2.0
// The memory that this process uses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/metrics/registry.h"

namespace agent::metrics {

struct ProcessMemory {
  std::uint64_t resident = 0;   // in the host's memory
  std::uint64_t allocated = 0;  // allocated by the program
};
// nullopt if /proc does not say.
std::optional<ProcessMemory> process_memory();

// The series that Prometheus's client libraries have about their process, in its text format.
std::string process_series();

class ProcessGauges {
 public:
  explicit ProcessGauges(core::metrics::Registry& registry);
  void set();

 private:
  core::metrics::Gauge allocated_, resident_;
};

}  // namespace agent::metrics
