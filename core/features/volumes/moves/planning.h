// SPDX-License-Identifier: MPL-2.0
// Plans moves: which volumes must stay together, and which node can take them with the groups that use them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include <span>
#include "core/base/rng.h"
#include "core/features/volumes/model/standby.h"
#include "core/features/volumes/model/volume_move.h"

namespace core::server {

// The move of the volume, and of all that a group uses together with it. `target` may be empty.
// Errc::rejected says why there is none.
Result<model::VolumeMove> plan_volume_move(const model::StateView& view,
                                           const model::DynamicHostVolume& volume, const NodeId& target,
                                           Rng& rng);

struct NodeMoves {
  std::vector<model::VolumeMove> moves;      // without those that have begun
  std::map<std::string, std::string> stuck;  // by the volume's id: why it cannot move
  std::vector<std::string> blocking;  // the same as texts, without the volumes that only system jobs use
};
// The moves that take all volumes off a node.
NodeMoves plan_node_moves(const model::StateView& view, const NodeId& node, Rng& rng);
// Whether the volumes move to their standby when their node is drained or shut down.
bool hands_over(const model::VolumeStandby& standby, const model::StateView& view);
// Like plan_node_moves(), but only for those volumes, and for the volumes of instances
// (core/model/volume/instance_volumes.h) that no group uses together with other volumes.
NodeMoves plan_drain_moves(const model::StateView& view, const NodeId& node, Rng& rng);
// The sets of such volumes that are all `dispensable`, and whose running jobs another node could take.
std::vector<std::vector<model::DynamicHostVolume>> replaceable_volumes(
    const model::StateView& view, const NodeId& node,
    const std::function<bool(const model::DynamicHostVolume&)>& dispensable, Rng& rng);

struct StandbyPlan {
  std::vector<model::DynamicHostVolume> volumes;  // with all that a group uses together with them
  bool possible = false;                          // these volumes can have a standby at all
  NodeId node = {};                               // a node that could take the volumes; may be empty
  std::string obstacle = {};                      // why the present standby could not, or why there is none
};
// Chooses a standby among the nodes to which the volumes could move, preferring `present`. The jobs of the
// `earlier` standbys of the same node get their room first. REQUIRES: the volumes are on one node, which
// exists.
StandbyPlan plan_standby(const model::StateView& view, std::vector<model::DynamicHostVolume> volumes,
                         const NodeId& present, Rng& rng, std::span<const model::VolumeStandby> earlier = {});

// Whether a move that has begun is still right: jobs and nodes may have changed while it copied.
Status check_move_fits(const model::StateView& view, const model::VolumeMove& move, Rng& rng);

}  // namespace core::server
