// SPDX-License-Identifier: MPL-2.0
// Which nodes have the host volumes that an allocation of a group asks for. Volumes of a node's configuration
// only have a name and may be read-only. Volumes that are made by command also have a namespace, a state and
// access modes, and may be claimed by sticky requests. A job that has data in one of several volumes with the
// same name is kept off the empty ones.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/job.h"
#include "core/model/node/node.h"
#include "core/model/view.h"
#include "core/model/volume/volume_history.h"
#include "core/sched/feasible/own_volume_needs.h"
#include "core/sched/fleet/fleet.h"
#include "core/sched/fleet/peers.h"

namespace core::sched {

// Whether allocations of the group ask for different volumes, so that nodes are checked for each one.
bool has_own_volumes(const model::TaskGroup& group);

class HostVolumeNeeds {
 public:
  // `instance`: the allocation's name; empty: the group's first.
  HostVolumeNeeds(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                  std::string_view instance);

  bool empty() const { return needs_.empty(); }
  // Why the node will not do; null if it will.
  const std::string* refusal(const model::Node& node);
  // Whether the refusals so far also hold for this allocation of the group. See also has_own_volumes().
  bool holds_for(std::string_view instance) const;
  // See OwnVolumeNeeds.
  std::vector<const model::TaskGroup*> bound_groups() const {
    return own_ ? own_->bound_groups() : std::vector<const model::TaskGroup*>();
  }

 private:
  struct Need {
    model::Volume request;                        // with the source of this allocation
    std::optional<std::string> claimed;           // the id of the volume that it had before
    std::optional<model::VolumeHistory> history;  // read when first needed; only volumes that exist
  };
  std::string refusal(Need& need, const model::Node& node);
  bool is_empty_twin(Need& need, const model::DynamicHostVolume& volume);
  bool may_begin_anew(const Need& need, std::string_view instance) const;

  const model::StateView& view_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  std::string ns_, instance_;
  std::optional<OwnVolumeNeeds> own_;  // unset without host volumes
  std::vector<Need> needs_;
  std::set<std::string> reasons_;
};

// Where a volume with one writer keeps a group away, because another allocation writes there, or is to be
// placed there by the same plan.
class VolumeWriters {
 public:
  VolumeWriters(const Fleet& fleet, const Peers& peers, const model::Job& job, Peers::GroupIndex group);
  bool empty() const { return taken_.empty() && rivals_.empty(); }
  bool refuses(HostIndex host) const;

 private:
  const Peers& peers_;
  std::set<HostIndex> taken_;                                    // by allocations of other jobs
  std::vector<std::pair<HostIndex, Peers::GroupIndex>> rivals_;  // groups of this job; ordered
};

}  // namespace core::sched
