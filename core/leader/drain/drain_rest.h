// SPDX-License-Identifier: MPL-2.0
// What is still on a draining node, sorted by the order in which it leaves: work, system jobs, storage
// plugins. Beside allocations there are mounted volumes, and data that replacements have yet to copy.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::leader {

struct DrainRest {
  std::vector<model::AllocPtr> work;     // of all jobs but system jobs
  std::vector<model::AllocPtr> system;   // empty if the drain ignores them
  std::vector<model::AllocPtr> plugins;  // storage plugins that volumes on the node still need
  std::vector<AllocId> mounted;          // have a volume mounted on the node
  // The drain waits for the following only until its deadline.
  std::vector<AllocId> attached;          // have a volume that a controller has yet to detach
  std::vector<model::AllocPtr> copying;   // ended; a replacement is fetching their data
  std::vector<model::AllocPtr> unplaced;  // ended; their data waits for a replacement
  std::vector<AllocId> unconfirmed;       // stopped while the node is away; never waited for
  std::set<AllocId> with_volumes;  // of `work` and `system`: a move stops them, when their volumes are copied
  std::vector<std::string> moving, not_moved;  // ids of host volumes; the moves of the latter have failed

  bool runs() const { return !work.empty() || !system.empty() || !plugins.empty() || !mounted.empty(); }
  bool hands_over() const {
    return !attached.empty() || !copying.empty() || !unplaced.empty() || !moving.empty();
  }
  // Names what a drain that ends now leaves behind; empty if that is nothing.
  std::string left_behind() const;
};

// `out_of_time`: plugins no longer stay for the sake of `attached`. REQUIRES: the node is draining.
DrainRest drain_rest(const model::Node& node, const model::StateView& view, bool out_of_time);

}  // namespace core::leader
