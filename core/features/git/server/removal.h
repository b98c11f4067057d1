// SPDX-License-Identifier: MPL-2.0
// Removes all that a preview or a repository has in the cluster. Each step follows from what is left.
#pragma once

#include "core/features/git/model/source.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct RemovalStep {
  std::vector<model::Event> events = {};  // may be empty while nodes work
  bool done = false;
};

// Its jobs, volumes, images, variables, namespace and policy. `repeats_failed`: also the volumes that a node
// could not delete.
RemovalStep next_in_removal(const git::Source& source, const git::Target& preview, bool repeats_failed,
                            Setting& s);
// Its jobs, policies and login, but not production's project. REQUIRES: it has no previews.
RemovalStep next_in_removal(const git::Source& source, Setting& s);

// Adds the event, if there is one. A refusal is left to the next round.
void add_prepared(Result<Prepared> prepared, std::vector<model::Event>& out);

}  // namespace core::server
