// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to a client.
#include "agent/features/volumes/client/backups/confined.h"
#include "agent/features/volumes/client/pool/links.h"
#include "agent/features/volumes/client/volumes_role.h"

namespace agent {
namespace {

// For a volume in the Btrfs pool, the free space that counts is that of the disk around the pool. The pool
// itself is always nearly full, and grows on demand.
void find_disk_of_pool(std::string& path) {
  if (const auto [folder, name] = client::paths::split_last(path); client::pool::target_of(folder, name))
    path = folder;
}

}  // namespace

extern const client::FeatureTable kVolumesClientTable{
    .make_role = client::make_role<client::VolumesRole>,
    .find_disk = find_disk_of_pool,
    .helper = {client::kConfined, client::run_confined},
};

}  // namespace agent
