// SPDX-License-Identifier: MPL-2.0
// What is left of a host volume without its node. `why`, `doctor`, `simulate` and `cluster remove` all ask
// newest_copy().
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/model/volume/made_volume.h"

namespace core::health {

struct SpareCopy {
  std::string name = {};     // "backup 1a2b3c4d"
  Timestamp time = {};       // later writes are not in it; unset: it is renewed all the time
  std::string command = {};  // makes it the volume, once the node is down
  std::string doubt = {};    // why it may be lost with the node; empty: it is elsewhere
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &SpareCopy::name);
    visit("Time", &SpareCopy::time);
    visit("Command", &SpareCopy::command);
    visit("Doubt", &SpareCopy::doubt);
  }
  // With its time, or with its age if `now` is set. A text that is stored must not have an age.
  std::string text(WallTime now = {}) const;
};

// The newest copy of the volume off its node that the servers know.
std::optional<SpareCopy> newest_copy(const model::StateView& view, const model::MadeVolume& volume);

// Whether its node has reported that it has only the files of its image, so that a new one will do.
bool is_unwritten_volume(const model::StateView& view, const model::MadeVolume& volume);

// What to do if these groups of the job have data on nodes that are down or gone. Empty if they have none.
std::string lost_volumes_remedy(const model::StateView& view, const model::Job& job,
                                const std::vector<const model::TaskGroup*>& groups);

}  // namespace core::health
