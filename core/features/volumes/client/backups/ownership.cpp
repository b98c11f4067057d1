// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/backups/ownership.h"

#include <algorithm>

namespace core::client::backups {

Status check_identity(const model::BackupOrder& order, const Repository& repository) {
  if (!order.has_backups || order.run.takes_over) return ok_status();
  // This cluster may have initialized a new repository after the snapshot from which its servers were
  // restored.
  if (order.run.chooses && repository.owner && repository.owner->cluster == order.owner.cluster &&
      repository.owner->epoch < order.owner.epoch)
    return ok_status();
  if (repository.exists &&
      (order.owner.id.empty() || (repository.owner && repository.owner->id == order.owner.id)))
    return ok_status();
  return Error{
      Errc::not_found,
      "the repository in " + order.policy().to +
          (repository.exists ? " is not the one that had the backups" : " is gone, with its backups") +
          ": bring it back, or accept the loss with `" +
          model::volume_command("backup -take-over", order.volume.ns, order.volume.id) + "`"};
}

// Release 0.4 wrote no owner file. Such a repository belongs to this cluster if it opens with the cluster's
// password, or has a backup of this volume.
bool is_foreign(const model::BackupOrder& order, const Repository& repository, const std::string& password,
                const Snapshots& snapshots) {
  if (order.run.takes_over) return false;
  if (const auto& owner = repository.owner)
    return owner->cluster != order.owner.cluster || owner->epoch > order.owner.epoch;
  return password != order.passwords.front() &&
         std::ranges::count(snapshots, order.volume.id, &model::VolumeBackup::volume) == 0;
}

model::RepositoryOwner claim_of(const model::BackupOrder& order, const Repository& repository) {
  auto out = order.owner;
  out.id = repository.owner && !repository.owner->id.empty() ? repository.owner->id : order.run.id;
  return out;
}

}  // namespace core::client::backups
