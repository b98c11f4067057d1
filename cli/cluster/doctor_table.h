// SPDX-License-Identifier: MPL-2.0
// The tables of `doctor`.
#pragma once

#include <string>
#include <vector>

#include "cli/text/output.h"
#include "core/server/cluster/diagnosis.h"

namespace cli::enroll {

inline constexpr const char* kLossCheck = "loss";

// A finding of the simulated loss of a node. It is no fault, so in a pipe and in JSON its verdict is "ok".
struct LossFinding {
  enum class Kind : std::uint8_t { data, outage, unknown, harmless };
  Kind kind = Kind::unknown;
  std::string node = {}, text = {};
  std::string job = {};  // of an outage, if it is that of one job

  std::string sentence() const { return node.empty() ? text : "without " + node + ": " + text; }
};

// Every finding, for a pipe.
std::vector<Row> finding_rows(const std::vector<core::server::Finding>& findings);
// For a terminal: faults, then what a loss would cost, then what is well. With `folded`, the checks that pass
// share one row, as do the many jobs of one node. REQUIRES: the worst findings come first.
std::vector<Row> finding_rows(const std::vector<core::server::Finding>& findings,
                              const std::vector<LossFinding>& losses, bool folded);

}  // namespace cli::enroll
