// SPDX-License-Identifier: MPL-2.0
// Checks whether the placements of a plan still get their host volumes on one node: a volume may have been
// deleted since the scheduler looked, or may have got its only writer.
#pragma once

#include <string>
#include <vector>

#include "core/model/alloc/plan.h"
#include "core/model/job/job.h"
#include "core/model/view.h"

namespace core::leader {

class VolumeUse {
 public:
  VolumeUse(const model::StateView& view, const model::Node& node) : view_(view), node_(node) {}

  // The host volumes that the placement asks for, with the sources of its allocation. None for an older
  // version of the job, which the view does not have.
  static std::vector<model::Volume> requests(const model::StateView& view, const model::Plan& plan,
                                             const model::Placement& placement);
  void add(const model::Allocation& alloc);
  void add(const std::vector<model::Volume>& requests);
  // Why the volumes cannot be had beside those that were added; empty if they can.
  std::string refusal(const std::string& ns, const std::vector<model::Volume>& requests) const;

 private:
  const model::StateView& view_;
  const model::Node& node_;
  std::vector<model::Volume> used_;
};

}  // namespace core::leader
