// SPDX-License-Identifier: MPL-2.0
// `cluster init -restore`: the keys in a backup, and the steps that bring its cluster back on a new server.
#pragma once

#include <string>

#include "cli/features/machines/backup_source.h"
#include "cli/features/machines/installation.h"

namespace cli::enroll {

// As find_backup(), and checks that the keys decrypt the variables.
core::Result<Backup> open_backup(const Call& call);
// `-plan`: prints what the backup alone tells.
core::Result<int> print_backup_plan(const Call& call);
// The restore revokes the lost servers, so that none can come back and split the cluster.
core::Status upload_backup(const Call& call, const Api& api, const Backup& backup);
// Tells the clients where the new server is. REQUIRES: the agent runs with the backup's state.
core::Status recall_clients(const Call& call, const Backup& backup, const Machine& machine);
void explain_trial(const Call& call);
// Names the command that restores the volumes, if any has backups.
void print_next_step(const Call& call, const Backup& backup);

}  // namespace cli::enroll
