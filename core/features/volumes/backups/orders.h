// SPDX-License-Identifier: MPL-2.0
// The orders for the backup and restore runs of a node.
//
// The password of a repository is derived from one secret of the cluster, the namespace and the volume's
// name. So a node learns nothing about other repositories, and a volume that is created again opens the old
// backups.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/features/volumes/model/orders.h"

namespace core::server {

// Internal variables. kBackupSeed holds the cluster's secret, and is created for the first order.
// offered_password_key() names a repository password that an operator has supplied.
inline const model::VariableKey kBackupSeed{"default", "@volume-backups/seed"};
model::VariableKey offered_password_key(const std::string& ns, const std::string& volume_name);

using OpenVariableBytes = std::function<Result<Bytes>(const model::Variable&)>;
// Errc::not_found: there is an order, and kBackupSeed does not exist yet.
Result<std::vector<model::BackupOrder>> backup_orders(const model::StateView& view, const NodeId& node,
                                                      const OpenVariableBytes& open);
// Adds the node's backup orders to `out`. Adds none if a secret of any order is missing.
void add_backup_orders(const model::StateView& view, const NodeId& node, const OpenVariableBytes& open,
                       model::NodeOrders& out);

}  // namespace core::server
