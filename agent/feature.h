// SPDX-License-Identifier: MPL-2.0
// How the agent reaches the I/O of the features without naming them; see core/base/feature.h.
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace agent {

struct FeatureTable;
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
  const FeatureTable* agent = nullptr;  // for the agent as a whole
};

// Defined in agent/features/list.cpp. Roles start in this order.
std::span<const Feature* const> features();

// The table of each feature that has one for that part.
template <class Table>
std::vector<const Table*> feature_tables(const Table* Feature::*part) {
  std::vector<const Table*> out;
  for (const auto* feature : features())
    if (feature->*part != nullptr) out.push_back(feature->*part);
  return out;
}

}  // namespace agent
