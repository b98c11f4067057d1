// SPDX-License-Identifier: MPL-2.0
// Volumes that are mounted on the node for an allocation, before its tasks start, and unmounted after they
// end.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/model/alloc/alloc.h"
#include "net/uv/done.h"

namespace agent::client {

struct MountedVolume {
  std::string path;  // on the node
  bool read_only = false;
  std::string trusted = {};  // the beginning of `path` that no task can change
};
using MountedVolumes = std::map<std::string, MountedVolume>;  // as the group calls them

class AllocVolumes {
 public:
  virtual ~AllocVolumes() = default;
  // Called when the agent has started. Volumes of allocations that are not in `going_on` are unmounted.
  virtual void begin(const std::set<core::AllocId>& going_on) = 0;
  // Also called for allocations whose tasks an earlier agent started and that still run.
  virtual void mount(const core::model::AllocPtr& alloc, net::uv::Done<MountedVolumes> done) = 0;
  // The allocation is to stop. If a mount() is under way, its `done` is called soon, without volumes;
  // unmount() follows.
  virtual void give_up(const core::AllocId& alloc) = 0;
  // Call after all tasks of the allocation have ended.
  virtual void unmount(const core::AllocId& alloc) = 0;
};

}  // namespace agent::client
