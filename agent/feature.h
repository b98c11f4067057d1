// SPDX-License-Identifier: MPL-2.0
// How the agent reaches the I/O of the features without naming them; see core/base/feature.h.
#pragma once

#include <span>
#include <string_view>

namespace agent {

namespace http {
struct FeatureTable;
}
namespace server {
struct FeatureTable;
}
namespace client {
struct FeatureTable;
}

// A null table: the feature adds nothing to that part.
struct Feature {
  std::string_view name;
  const http::FeatureTable* http = nullptr;
  const server::FeatureTable* server = nullptr;
  const client::FeatureTable* client = nullptr;
};

// Defined in agent/features/list.cpp. Roles start in this order.
std::span<const Feature* const> features();

}  // namespace agent
