// SPDX-License-Identifier: MPL-2.0
// What becomes of a node's services when its machine is rebooted.
#pragma once

#include <vector>

#include "core/base/rng.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/model/view.h"

namespace core::maintenance {

struct NodeWork {
  // Routed instances for which other nodes have room. Other instances stay, so that their containers keep
  // their files.
  std::vector<model::AllocPtr> instances = {};
  std::vector<model::VolumeMove> volumes = {};    // to their standbys
  std::vector<model::AllocPtr> pausing = {};      // one of each group that would have no instance left
  std::vector<model::AllocPtr> interrupted = {};  // of batch jobs; they begin again
};
NodeWork work_on(const model::StateView& view, const NodeId& node, Rng& rng);

// "web" of job "shop" is "shop.web".
std::string service_name(const model::Allocation& alloc);

}  // namespace core::maintenance
