// SPDX-License-Identifier: MPL-2.0
// The handlers of this folder, for routes.cpp.
#pragma once

#include "agent/features/machines/server/enrollment_role.h"
#include "agent/http/api.h"

namespace agent::http {

// REQUIRES: this agent is a server.
inline const server::EnrollmentRole& enrollment_of(const Call& call) {
  return call.api().server_roles->get<server::EnrollmentRole>();
}

// removals.cpp
core::Status plan_removal(const Call& call);
core::Status start_removal(const Call& call);
void removal_status(const Call& call);
// cluster.cpp
void cluster_info(const Call& call);
core::Status join_cluster(const Call& call);
core::Status hint_at_server(const Call& call);
void list_tickets(const Call& call);
core::Status make_ticket(const Call& call);
void revoke_ticket(const Call& call);
void list_cluster_members(const Call& call);
void remove_cluster_member(const Call& call);
void backup_status(const Call& call);
void make_backup(const Call& call);
core::Status set_recovery_key(const Call& call);
// ca_rotation.cpp
void read_ca_rotation(const Call& call);
core::Status begin_ca_rotation(const Call& call);
void cancel_ca_rotation(const Call& call);

}  // namespace agent::http
