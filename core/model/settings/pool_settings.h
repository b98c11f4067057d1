// SPDX-License-Identifier: MPL-2.0
// Decodes the settings about node pools: how the jobs of a pool are scheduled, and which pools the jobs of a
// namespace may use. JSON is the API's form.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/view.h"

namespace core::model {

// Unset members are as in the cluster's SchedulerConfig.
struct PoolScheduling {
  std::string algorithm;
  std::optional<bool> memory_oversubscription;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SchedulerAlgorithm", &PoolScheduling::algorithm);
    visit("MemoryOversubscriptionEnabled", &PoolScheduling::memory_oversubscription);
  }
};

// The lists hold patterns, in which '*' stands for any characters. The default pool is always allowed.
struct NamespacePools {
  std::string default_pool{kDefaultPool};           // for jobs that name none
  std::optional<std::vector<std::string>> allowed;  // unset: all; empty: only the default pool
  std::vector<std::string> denied;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Default", &NamespacePools::default_pool);
    visit("Allowed", &NamespacePools::allowed);
    visit("Denied", &NamespacePools::denied);
  }
};
// For Namespace::node_pools. Unlike to_json(), it keeps an empty list of allowed pools apart from none.
json::Raw to_raw(const NamespacePools& pools);

// An error if the settings do not decode, or make no sense.
Result<PoolScheduling> scheduling_of(const NodePool& pool);
Result<NamespacePools> pools_of(const Namespace& ns);

// The stored settings; the defaults if there is no pool of that name.
PoolScheduling scheduling_of(const StateView& view, const std::string& pool);

}  // namespace core::model
