// SPDX-License-Identifier: MPL-2.0
// The routes of the feature `machines`.
#include "agent/features/machines/http/handlers.h"
#include "agent/http/feature_table.h"

namespace agent::http {
namespace {

constexpr Route kMachinesRoutes[] = {
    {"/v1/cluster", kGet, Right::none, cluster_info, "", For::agent},
    {"/v1/cluster/join", kWrite, Right::none, join_cluster, "", For::agent},
    {"/v1/cluster/server-hint", kWrite, Right::none, hint_at_server, "", For::agent},
    {"/v1/cluster/tickets", kGet, Right::management, list_tickets, "", For::server},
    {"/v1/cluster/tickets", kWrite, Right::management, make_ticket, "", For::server},
    {"/v1/cluster/ticket/:ticket", kDelete, Right::management, revoke_ticket, "", For::server},
    {"/v1/cluster/members", kGet, Right::operator_read, list_cluster_members, "", For::server},
    {"/v1/cluster/member/:member", kDelete, Right::management, remove_cluster_member, "", For::server},
    {"/v1/cluster/removal-plan", kGet, Right::management, plan_removal, "machine", For::server},
    {"/v1/cluster/removals", kWrite, Right::management, start_removal, "", For::server},
    {"/v1/cluster/removal/:removal", kGet, Right::operator_read, removal_status, "", For::server},
    {"/v1/cluster/backup", kGet, Right::operator_read, backup_status, "", For::server},
    {"/v1/cluster/backup", kWrite, Right::management, make_backup, "", For::server},
    {"/v1/cluster/ca-rotation", kGet, Right::operator_read, read_ca_rotation, "", For::server},
    {"/v1/cluster/ca-rotation", kWrite, Right::management, begin_ca_rotation, "", For::server},
    {"/v1/cluster/ca-rotation", kDelete, Right::management, cancel_ca_rotation, "", For::server},
    {"/v1/cluster/recovery-key", kWrite, Right::management, set_recovery_key, "", For::server},
};

}  // namespace

extern const FeatureTable kMachinesHttpTable{.routes = kMachinesRoutes};

}  // namespace agent::http
