// SPDX-License-Identifier: MPL-2.0
// Finds the problems of servers, backups and certificates, for alerts. The limits are those of `nomad
// doctor`.
#pragma once

#include "core/health/alerts.h"
#include "core/model/view.h"
#include "core/server/cluster/diagnosis.h"
#include "core/server/cluster/peer_api.h"

namespace core::server {

// `own`: of the server that asks. The state knows the certificates of machines that joined with a ticket.
std::vector<health::Alert> cluster_problems(const model::StateView& view, const ClusterHealth& servers,
                                            const BackupStatus& backup, const AgentFacts& own);

}  // namespace core::server
