// SPDX-License-Identifier: MPL-2.0
// Fetches and unpacks the large attachments of a task, and writes attachments into host volumes.
#pragma once

#include "agent/client/task_start.h"
#include "core/features/volumes/model/copies.h"
#include "core/model/volume/seeding.h"

namespace agent::client {

// What seeding would do to the volume in that directory. Blocking.
core::Result<core::model::SeedPlan> preview_seeding(const paths::Place& volume,
                                                    const core::model::Seed& seed);

// The node's trash, for the files that seeding removes or replaces.
struct SeedTrash {
  // As VolumeDisk::add_to_trash(). Called on the thread that seeds.
  std::function<core::Status(core::model::TrashEntry, const std::function<core::Status(int)>&)> add;
  std::function<void()> on_added;  // called on the loop
};

// The step StartStep::seeds. One thread seeds, so tasks that share a volume take turns.
MakeStep seed_volumes(net::uv::Loop& loop, SeedTrash trash);

}  // namespace agent::client
