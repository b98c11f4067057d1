// SPDX-License-Identifier: MPL-2.0
// The results of applying committed entries, as the state machine returns them to a server.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/model/log/change.h"
#include "core/model/view.h"
#include "core/raft/types.h"
#include "core/server/commands/command.h"

namespace core::server {

// The result of applying one committed entry.
struct AppliedEntry {
  raft::EntryId id;
  Index index;                // of what it wrote; after a restore it may be ahead of the log's index
  Status outcome = Unit{};    // an Error: the event was refused and changed nothing
  Answer answer;              // indexes and evaluation of what was written
  model::RequestPtr repeats;  // not null: a repeated request, which an earlier entry has settled
  std::uint16_t type = 0;     // of the event; 0: there was none
  WallTime time = {};
  std::shared_ptr<const Bytes> payload = {};
};
// The state machine applied a batch. `view` is the state right after it.
struct Applied {
  std::vector<AppliedEntry> entries;
  std::vector<model::Change> changes;
  std::shared_ptr<const model::StateView> view;
  // The log's index of the newest entry in the batch. The view's index may be ahead of it: a restored
  // snapshot keeps its own indexes, which may be higher.
  Index applied;
  bool replaced = false;  // by a snapshot: `changes` does not list all that changed
};

}  // namespace core::server
