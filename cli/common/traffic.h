// SPDX-License-Identifier: MPL-2.0
// The columns that show the requests of a route.
#pragma once

#include "cli/call.h"
#include "core/usage/traffic.h"

namespace cli {

inline Row with_traffic_heads(Row row) {
  row.insert(row.end(), {"Requests", "4xx", "5xx", "Abandoned", "Median", "95%"});
  return row;
}

inline Row with_traffic(Row row, const core::usage::Traffic& traffic) {
  for (const auto count : {traffic.requests, traffic.refused, traffic.errors, traffic.abandoned})
    row.push_back(std::to_string(count));
  row.insert(row.end(), {traffic.percentile(0.5), traffic.percentile(0.95)});
  return row;
}

}  // namespace cli
