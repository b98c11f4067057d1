// SPDX-License-Identifier: MPL-2.0
// The requests that the `ingress` commands share.
#pragma once

#include "cli/call.h"
#include "core/features/ingress/report.h"

namespace cli {

inline constexpr const char* kIngressPath = "/v1/ingress";

// For display.
inline core::Result<core::ingress::Report> read_ingress(const Call& call) {
  return call.read<core::ingress::Report>("Error querying the ingress", kIngressPath);
}

}  // namespace cli
