// SPDX-License-Identifier: MPL-2.0
// Which volumes a placement creates for its job (core/model/job/resources/volume_creation.h). The scheduler
// and the state machine follow the same rules.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

struct OwnVolumes {
  std::map<std::string, const Volume*> volumes;  // by name, each with a request that has a `create` block
  std::vector<const TaskGroup*> groups;          // that share them, the given one included
  bool on_each_node = false;                     // every node gets volumes of its own
};
// The volumes that must be on the node of this allocation of the group, and are created there if need be. The
// result points into `job`.
OwnVolumes own_volumes(const Job& job, const TaskGroup& group, std::string_view alloc_name);

// Whether a `create` block has to use this volume instead of making one. One that a job could not create has
// no data, and is replaced.
inline bool stands_for_creation(const DynamicHostVolume& volume) {
  return volume.state != DynamicHostVolumeState::failed || volume.created_by.empty() ||
         !volume.generation.id.empty();
}
// The volumes of this name for which stands_for_creation() holds. Goes through all volumes.
std::vector<DynamicHostVolume> volumes_named(const StateView& view, std::string_view ns,
                                             std::string_view name);

}  // namespace core::model
