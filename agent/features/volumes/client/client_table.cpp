// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to a client.
#include "agent/features/volumes/client/backups/confined.h"
#include "agent/features/volumes/client/pool/links.h"
#include "agent/features/volumes/client/volumes_role.h"

namespace agent {
namespace {

// The pool is always nearly full, and grows into the disk around it.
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
