// SPDX-License-Identifier: MPL-2.0
// Whether a repository is the one that the servers mean, and whether this cluster may write to it.
#pragma once

#include "core/features/volumes/client/backups/io.h"

namespace core::client::backups {

// Fails if the repository has vanished or was replaced. Initializing a new one would hide that the backups
// are lost.
Status check_identity(const model::BackupOrder& order, const Repository& repository);
// True if another cluster owns the repository. `password` is the one that opened it.
bool is_foreign(const model::BackupOrder& order, const Repository& repository, const std::string& password,
                const Snapshots& snapshots);
// The owner record that this cluster writes to model::kOwnerFile.
model::RepositoryOwner claim_of(const model::BackupOrder& order, const Repository& repository);

}  // namespace core::client::backups
