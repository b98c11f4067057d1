// SPDX-License-Identifier: MPL-2.0
// The routes of the feature `volumes`.
#include "agent/features/volumes/http/backups.h"
#include "agent/features/volumes/http/handlers.h"
#include "agent/features/volumes/http/transfers.h"
#include "agent/http/feature_table.h"

namespace agent::http {
namespace {

constexpr Route kVolumesRoutes[] = {
    {"/v1/volumes/claims", kGet, Right::host_volume_read, list_volume_claims,
     "job_id task_group volume_name filter reverse per_page next_token prefix", For::server},
    {"/v1/volumes/claim/:claim", kDelete, Right::host_volume_delete, delete_volume_claim, "", For::server},
    {"/v1/volume/host/create", kWrite, Right::host_volume_create, create_host_volume, "", For::server,
     In::body},
    {"/v1/volume/host/register", kWrite, Right::host_volume_register, register_host_volume, "", For::server,
     In::body},
    {"/v1/volume/host/:volume", kGet, Right::host_volume_read, read_host_volume, "", For::server},
    {"/v1/volume/host/:volume", kDelete, Right::host_volume_delete, delete_host_volume, "force purge",
     For::server},
    {"/v1/node/:node/drain/volumes", kWrite, Right::node_write, drain_with_volumes, "", For::server},
    {"/v1/volume/host/:volume/backups", kGet, Right::host_volume_read, list_volume_backups, "", For::server},
    {"/v1/volume/host/:volume/backups", kWrite, Right::host_volume_create, back_up_volume, "", For::server},
    {"/v1/volume/host/:volume/backups/refresh", kWrite, Right::host_volume_create, refresh_volume_backups, "",
     For::server},
    {"/v1/volume/host/:volume/backups/run", kDelete, Right::host_volume_delete, cancel_volume_backup, "",
     For::server},
    {"/v1/volume/host/:volume/backups", kDelete, Right::host_volume_delete, end_volume_backups, "",
     For::server},
    {"/v1/volume/host/:volume/backups/take-over", kWrite, Right::host_volume_register, take_over_backups, "",
     For::server},
    {"/v1/volume/host/:volume/backups/extract", kWrite, Right::submit_job, extract_volume_backup, "",
     For::server},
    {"/v1/volume/host/:volume/copies", kGet, Right::host_volume_read, list_volume_copies, "", For::server},
    {"/v1/volume/host/:volume/adopt", kWrite, Right::host_volume_delete, adopt_volume_copy, "", For::server},
    {"/v1/volume/host/:volume/failover", kWrite, Right::host_volume_create, fail_over_host_volume, "force",
     For::server},
    {"/v1/volume/host/:volume/restore", kWrite, Right::host_volume_delete, restore_volume, "", For::server},
    {"/v1/volume/host/:volume/move", kWrite, Right::host_volume_create, move_host_volume, "", For::server},
    {"/v1/volume/host/:volume/move", kDelete, Right::host_volume_create, cancel_volume_move, "", For::server},
    {"/v1/volumes/trash", kGet, Right::host_volume_read, list_trash, "", For::server},
    {"/v1/volumes/trash/:entry/undelete", kWrite, Right::host_volume_delete, undelete_volume, "replace",
     For::server},
    {"/v1/volumes/trash/:entry", kDelete, Right::host_volume_delete, erase_trash_entry, "", For::server},
    {"/v1/volumes/moves", kGet, Right::host_volume_read, list_volume_moves, "", For::server},
    {"/v1/volumes/move/:move", kGet, Right::host_volume_read, read_volume_move, "", For::server},
    {"/v1/client/volume/export", kWrite, Right::submit_job, export_host_volume, "node_id name live",
     For::node},
    {"/v1/client/volume/export-entry", kWrite, Right::submit_job, export_trash_entry, "node_id name entry",
     For::node},
    {"/v1/client/volume/stage", kWrite, Right::submit_job, stage_volume_copy, "node_id name", For::node},
    {"/v1/client/volume/restore-path", kWrite, Right::host_volume_create, restore_volume_path, "node_id name",
     For::node},
    {"/v1/client/volume/import", kWrite, Right::host_volume_create, import_host_volume,
     "node_id name job replace setuid", For::node},
};

}  // namespace

extern const FeatureTable kVolumesHttpTable{.routes = kVolumesRoutes};

}  // namespace agent::http
