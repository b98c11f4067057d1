// SPDX-License-Identifier: MPL-2.0
// The nodes of one view, with what is used on each. Built once for a batch of evaluations: after each plan
// that is laid over the view, refresh() updates the nodes that it touches.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/model/alloc/plan.h"
#include "core/model/view.h"
#include "core/sched/fleet/holds.h"
#include "core/sched/fleet/ports.h"
#include "core/sched/fleet/roster.h"

namespace core::sched {

class Fleet {
 public:
  // `view` must outlive the fleet; only its allocations may change meanwhile. `earlier`, the roster of
  // another fleet, is used again if the nodes are still the same.
  explicit Fleet(const model::StateView& view, std::shared_ptr<const Roster> earlier = nullptr);

  // To be called when the plan has become part of the view.
  void refresh(const model::Plan& plan);

  const model::StateView& view() const { return view_; }
  const std::shared_ptr<const Roster>& roster() const { return roster_; }
  const std::vector<Host>& hosts() const { return roster_->hosts(); }
  std::optional<HostIndex> find(const NodeId& id) const { return roster_->find(id); }

  // Includes what is stopping there (model/stopping.h).
  const model::Amount& used(HostIndex host) const { return used_[host]; }
  // The part of used() that becomes free when all that is stopping there has ended.
  model::Amount lingering(HostIndex host) const;
  const std::set<HostIndex>& with_stopping() const { return with_stopping_; }
  // Ports and bandwidth of a host with all that runs there.
  PortIndex ports(HostIndex host) const;
  // Cores and devices likewise.
  HoldIndex holds(HostIndex host) const;

 private:
  void refresh(const NodeId& node);
  void count_stopping(HostIndex host);

  const model::StateView& view_;
  std::shared_ptr<const Roster> roster_;
  std::vector<model::Amount> used_;  // by host
  std::set<HostIndex> with_stopping_;
};

}  // namespace core::sched
