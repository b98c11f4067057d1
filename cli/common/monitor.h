// SPDX-License-Identifier: MPL-2.0
// Follows an evaluation until it is complete and prints its results, as `run`, `stop` and `eval-monitor` do.
#pragma once

#include <string>

#include "cli/api.h"
#include "cli/common/deployment_watch.h"
#include "core/model/alloc/eval.h"

namespace cli {

struct MonitorOptions {
  bool old = false;  // with the wording of v0.1.2
  bool whole_ids = false;
  bool deployment = true;  // if all could be placed, also follow the deployment
  DeploymentWatch watch = {};
};
// Exit code: 0 complete, 2 complete but not everything could be placed, 1 an error, or a failed deployment.
int monitor(const Context& context, const Api& api, std::string eval_id, MonitorOptions options);

// v0.1.2's explanation of a placement: the status of the allocation, then a list of reasons.
std::vector<std::string> placement_lines(const core::AllocId& id, std::string_view client_status,
                                         const core::model::AllocMetric& metric);
// The reasons why a group was not placed; each line starts with `indent`.
std::vector<std::string> metric_lines(const core::model::AllocMetric& metric, std::string_view indent);

}  // namespace cli
