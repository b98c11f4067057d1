// SPDX-License-Identifier: MPL-2.0
// The part of a plan's check that is about stopping allocations on one node (model/stopping.h): their room,
// ports, cores, devices and volumes are free only for a placement that waits for their end.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/model/alloc/plan.h"
#include "core/model/cluster/stopping.h"
#include "core/model/view.h"

namespace core::leader {

class StoppingUse {
 public:
  // `view` must outlive this.
  StoppingUse(const model::StateView& view, const model::Node& node);

  // The effects of one plan on the node.
  struct Step {
    const model::Plan& plan;
    const std::vector<const model::Placement*>& placements;
    const std::set<AllocId>& gone;  // stopped, preempted or updated in place
  };
  // Counts a plan that is accepted and not applied yet.
  void add(const Step& step);
  // Returns why the plan does not fit beside the stopping allocations; empty if it does. May be called once.
  std::string refusal(const Step& step);

 private:
  struct Member {
    model::AllocPtr alloc;
    model::Occupant occupant;
  };
  model::Amount occupied() const;
  std::string collision(const Member& placed) const;

  const model::StateView& view_;
  const model::Node& node_;
  std::map<AllocId, Member> members_;
};

}  // namespace core::leader
