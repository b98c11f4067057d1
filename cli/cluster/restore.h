// SPDX-License-Identifier: MPL-2.0
// `cluster init -restore`: the keys in a backup, and the steps that bring its cluster back on a new server.
#pragma once

#include <string>

#include "cli/cluster/installation.h"

namespace cli::enroll {

struct Backup {
  std::string path, region;
  std::uint64_t bytes = 0;
  core::server::RecoveryKit kit;
  std::vector<core::server::ClusterMember> members;
  bool without_keys = false;  // some of its variables cannot be decrypted, and the user has accepted that
};
// Checks the file, and opens its keys with the recovery key from the environment or the user.
core::Result<Backup> open_backup(const Call& call, const std::string& path);
// `-plan`: prints what the file alone tells. Needs no recovery key.
core::Result<int> print_backup_plan(const Call& call);
core::Status upload_backup(const Api& api, const Backup& backup);
// Revokes the lost servers, so that none can come back and split the cluster, and tells the clients where the
// new one is. REQUIRES: the agent runs with the backup's state.
core::Status recall_clients(const Call& call, const Api& api, const Backup& backup, const Machine& machine);

}  // namespace cli::enroll
