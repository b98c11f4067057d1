// SPDX-License-Identifier: MPL-2.0
// A node's inventory, its orders about snapshots, and their problems.
#pragma once

#include <vector>

#include "core/features/volumes/model/orders.h"
#include "core/health/problem.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct ReportInventory {
  static constexpr const char* kName = "HostVolume.ReportInventory";
  static constexpr std::uint16_t kMethod = 232;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  model::NodeInventory inventory;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ReportInventory::node);
    visit("SecretID", &ReportInventory::secret_id);
    visit("Inventory", &ReportInventory::inventory);
  }
};

Result<Prepared> prepare(ReportInventory&& command, Setting& s);

void add_snapshot_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out);

std::vector<health::Suspicion> snapshot_problems(const model::StateView& view);

}  // namespace core::server
