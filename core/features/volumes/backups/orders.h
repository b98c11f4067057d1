// SPDX-License-Identifier: MPL-2.0
// What a node is told of the runs in which it works.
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

// Internal variables: that secret, which is made for the first order; the password that an operator has
// given.
inline const model::VariableKey kBackupSeed{"default", "@volume-backups/seed"};
model::VariableKey offered_password_key(const std::string& ns, const std::string& volume_name);

using OpenVariableBytes = std::function<Result<Bytes>(const model::Variable&)>;
// Errc::not_found: there is an order, and kBackupSeed does not exist yet.
Result<std::vector<model::BackupOrder>> backup_orders(const model::StateView& view, const NodeId& node,
                                                      const OpenVariableBytes& open);
// Adds them, unless a secret is missing.
void add_backup_orders(const model::StateView& view, const NodeId& node, const OpenVariableBytes& open,
                       model::NodeOrders& out);

}  // namespace core::server
