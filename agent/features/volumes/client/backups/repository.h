// SPDX-License-Identifier: MPL-2.0
// The place of a volume's backups: whether this node allows it, and the files in it that restic does not
// handle.
#pragma once

#include <string>
#include <vector>

#include "core/features/volumes/client/backups/io.h"

namespace agent::client {

struct BackupPlaces {
  std::vector<std::string> allowed;   // for policies that are not an operator's
  std::vector<std::string> reserved;  // the agent's directories, which are for no policy
};

// The variables that tell restic the repository and the credentials. The agent's own credentials are only for
// an operator's policy, and restic never looks for others.
core::Result<std::vector<std::string>> repository_environment(const core::model::BackupOrder& order);
// Empty if the repository is in S3.
std::string repository_directory(const core::model::BackupOrder& order);

// Both block.
core::Result<core::client::backups::Repository> probe_repository(const core::model::BackupOrder& order,
                                                                 const BackupPlaces& places);
// The owner, and the password for the recovery key if the cluster has one. Both are read back.
core::Status store_own_files(const core::client::backups::Work& work);

}  // namespace agent::client
