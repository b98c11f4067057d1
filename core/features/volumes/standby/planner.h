// SPDX-License-Identifier: MPL-2.0
// The leader's duty that keeps one record for each set of volumes that fail over together, chooses its
// standby, and begins a failover when its node is down. The subjects are the nodes that have the volumes.
#pragma once

#include <map>
#include <set>
#include <vector>

#include <span>
#include "core/features/volumes/model/standby.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class StandbyPlanner {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  std::vector<model::Event> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<NodeId> agenda;

 private:
  using Volumes = std::vector<model::DynamicHostVolume>;
  model::RecordsChanged look_at(const NodeId& node, Setting& s, Instant now);
  model::VolumeStandby planned(model::VolumeStandby standby, Volumes volumes,
                               std::span<const model::VolumeStandby> earlier, Setting& s, Instant now);

  std::map<std::string, Instant> unfit_since_;  // by pairing
};

}  // namespace core::server
