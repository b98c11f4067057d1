// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the HTTP API.
#pragma once

#include <span>

#include "agent/feature.h"
#include "agent/http/routes.h"

namespace agent::http {

struct FeatureTable {
  // Their order does not matter to the router. The reference page lists the methods of one path in the order
  // of the rows, so keep those in one table.
  std::span<const Route> routes;
};

}  // namespace agent::http
