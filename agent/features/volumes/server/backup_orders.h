// SPDX-License-Identifier: MPL-2.0
// Answers a node's FetchOrders and FetchBackupOrders, and makes the cluster's secret for backups when it is
// first needed.
#pragma once

#include "agent/server/secrets.h"
#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"

namespace agent::server {

void answer_orders(Secrets& secrets, ServerDriver& driver, const core::server::FetchOrders& asked,
                   core::WallTime now, net::uv::Done<core::Bytes> done);
void answer_backup_orders(Secrets& secrets, ServerDriver& driver, core::server::FetchBackupOrders asked,
                          net::uv::Done<core::Bytes> done);

}  // namespace agent::server
