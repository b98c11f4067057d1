// SPDX-License-Identifier: MPL-2.0
// A job's health, and its causes, as `job status`, `why` and `job run` print them.
#pragma once

#include <set>

#include "cli/call.h"
#include "core/health/verdict.h"

namespace cli {

// Nothing if the agent does not say, as when the token may not read the job.
std::optional<core::health::Verdict> health_of(const Api& api, const core::model::JobKey& job);

// "degraded (2 of 3) for 4m2s: check "alive" of service web fails"
std::string health_line(const core::model::JobHealth& health, core::WallTime now);

// Reads the last lines of tasks from their nodes, with the caller's token. It gives up on a node that does
// not answer within seconds, and on all nodes after a few such.
class LastLines {
 public:
  explicit LastLines(Api api);
  // With a heading, and without control characters. A remark instead if they cannot be read, and nothing for
  // a task that was asked for before.
  std::vector<std::string> of(const std::string& ns, const core::health::Cause& cause);

 private:
  Api api_;
  std::set<core::NodeId> silent_nodes_;
  std::set<std::pair<core::AllocId, std::string>> shown_;  // tasks
  std::set<std::string> denied_;                           // namespaces
};

// The causes, with what only nodes and the history know: the last lines of a task that fails, the output of a
// check, and who changed a variable. What the token may not read is left out, with a remark.
std::vector<std::string> cause_lines(const Api& api, const std::string& ns,
                                     const std::vector<core::health::Cause>& causes);

}  // namespace cli
