// SPDX-License-Identifier: MPL-2.0
// The leader's duty that gives up the unwritten volumes of a node that is down, so that their instances start
// elsewhere on new ones (core/model/volume/instance_volumes.h). When the node returns, its orders send the
// copy to the trash. It stays there if it was written after all, and a problem names it.
#pragma once

#include <vector>

#include "core/features/volumes/model/copies.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/model/volume/instance_volumes.h"
#include "core/server/commands/commands.h"

namespace core::server {

class VolumeFailover {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  std::vector<model::Event> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<NodeId> agenda;

 private:
  void note(const model::Node& node, Instant now);
};

// The node's copy of the volume, if the node has reported it in its trash.
const model::TrashEntry* trashed_copy(const model::StateView& view, const model::GivenUpVolume& volume);

}  // namespace core::server
