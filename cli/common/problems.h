// SPDX-License-Identifier: MPL-2.0
// The cluster's problems, as `why` and `doctor` read them.
#pragma once

#include "cli/call.h"
#include "core/health/problem.h"

namespace cli {

// Those of all namespaces that the token may read, the worst first.
inline core::Result<std::vector<core::health::Problem>> read_problems(Api api, const std::string& ns = "*") {
  api.use_namespace(ns);
  TRY(const auto reply, api.get("/v1/problems"));
  std::vector<core::health::Problem> out;
  TRY(decode_shown(reply.body.root(), out));
  return out;
}

}  // namespace cli
