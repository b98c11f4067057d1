// SPDX-License-Identifier: MPL-2.0
// Fetches and unpacks the large attachments of a task, and writes attachments into host volumes.
#pragma once

#include "agent/client/task_start.h"
#include "core/model/volume/seeding.h"

namespace agent::client {

// What seeding would do to the volume in that directory. Blocking.
core::Result<core::model::SeedPlan> preview_seeding(const paths::Place& volume,
                                                    const core::model::Seed& seed);

// The node's trash, for the files that seeding removes or replaces.
struct SeedTrash {
  struct Entry {
    std::string name, id;
  };
  using Fill = std::function<core::Status(int directory)>;
  // Makes an entry of what `fill` writes. Called on the thread that seeds. Unset: the node has no trash, so
  // seeding fails where it would lose files.
  std::function<core::Result<Entry>(const core::model::Allocation&, const std::string& volume,
                                    core::WallTime now, const Fill& fill)>
      add;
  std::function<void()> on_added;  // called on the loop
};

// The step StartStep::seeds. One thread seeds, so tasks that share a volume take turns.
MakeStep seed_volumes(net::uv::Loop& loop, SeedTrash trash);

}  // namespace agent::client
