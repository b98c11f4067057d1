// SPDX-License-Identifier: MPL-2.0
// Which nodes suit an allocation whose placement creates volumes for its job
// (core/model/volume/own_volumes.h). The choice binds the other groups that share them, so the node must have
// room for those too.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/model/volume/own_volumes.h"

namespace core::sched {

class OwnVolumeNeeds {
 public:
  OwnVolumeNeeds(const model::StateView& view, const model::Job& job, const model::TaskGroup& group,
                 std::string_view instance);

  // Whether the volume will be there if refusal() has none, although the node does not offer it.
  bool provides(const std::string& name, const model::Node& node) const;
  // Why the node will not do; empty if it will.
  std::string refusal(const model::Node& node) const;
  // The groups whose allocations have to go where this one goes. Empty once their volumes exist.
  const std::vector<const model::TaskGroup*>& bound_groups() const { return bound_; }

 private:
  bool creates(const std::string& name, const model::Node& node) const;
  bool has_room(const model::Node& node) const;

  const model::StateView& view_;
  const model::Job& job_;
  model::OwnVolumes own_;
  bool after_restore_ = false;
  std::map<std::string, std::vector<model::DynamicHostVolume>> existing_;  // by name
  std::vector<const model::TaskGroup*> bound_;
  model::Amount of_bound_;  // zero if they have only one allocation
};

}  // namespace core::sched
