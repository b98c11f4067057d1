// SPDX-License-Identifier: MPL-2.0
// Checks whether a plan still fits. Schedulers work in parallel and on snapshots; only the leader sees what
// was decided meanwhile. A plan is checked node by node against the newest state and the plans that were
// accepted but not applied yet, so that it need not wait for these to go through the log.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/model/alloc/plan.h"
#include "core/model/view.h"

namespace core::leader {

class PlanCheck {
 public:
  using Ticket = std::uint64_t;  // 0: nothing was accepted, there is nothing to settle
  // The placements, and the other stops, that are accepted of one plan. A system job on 5,000 nodes fits.
  static constexpr std::size_t kChangesMax = 5120;
  struct Verdict {
    model::Plan accepted;  // the part that fits
    bool whole = true;
    Ticket ticket = 0;
    std::vector<std::pair<NodeId, std::string>> refused;  // node and why, ordered by node
    bool shortened = false;                               // it was over kChangesMax
  };

  // Accepts what fits, and remembers it until it is settled. REQUIRES: the view shows all settled plans.
  // One that it shows before it is settled counts twice.
  Verdict check(model::Plan plan, const model::StateView& view);
  // The accepted plan is part of the state now, or never will be.
  void settle(Ticket ticket);
  std::size_t in_flight() const { return in_flight_.size(); }
  bool is_in_flight(Ticket ticket) const { return in_flight_.contains(ticket); }
  // Of the last plan of which something was accepted; 0: none was yet.
  Ticket newest() const { return last_ticket_; }
  // In the order they were accepted.
  std::vector<std::shared_ptr<const model::Plan>> plans_in_flight() const;

 private:
  // What one plan does on one node.
  struct Part {
    std::vector<const model::Placement*> placements;
    model::Amount added;     // by the placements
    std::set<AllocId> gone;  // stopped, preempted or updated in place: no longer counts
  };
  using Parts = std::map<NodeId, Part>;
  struct Accepted {
    std::shared_ptr<const model::Plan> plan;
    Parts parts;  // points into plan
  };
  // Of a plan in flight.
  struct Share {
    Ticket ticket;
    const model::Plan* plan;
    const Part* part;
    // Of the part, so that most checks need not read it.
    model::Amount added;
    bool frees;
  };

  static Parts parts_of(const model::Plan& plan, const model::StateView& view);
  std::set<NodeId> refuse(const std::set<NodeId>& among, const model::Plan& plan,
                          const model::StateView& view, Verdict& verdict) const;
  using Bearers = std::multimap<std::string, model::AllocPtr>;  // by name
  static Bearers bearers_of(const model::Plan& plan, const model::StateView& view);
  bool runs_on(const model::Allocation& alloc, const Parts& parts, const model::StateView& view) const;
  bool replaces_living(const Part& part, const Parts& parts, const Bearers& bearers,
                       const model::StateView& view) const;
  std::set<std::uint32_t> with_surplus_canaries(const model::Plan& plan, const Parts& parts,
                                                const model::StateView& view) const;
  static AllocId spared(const Part& part, const model::Plan& plan, const model::StateView& view);
  std::string refusal(const NodeId& node, const Part& part, const model::Plan& plan,
                      const model::StateView& view) const;
  std::string fits(const model::Node& node, const Part& part, const model::Plan& plan,
                   const model::StateView& view) const;
  Ticket remember(model::Plan& plan, const model::StateView& view);

  Ticket last_ticket_ = 0;
  std::map<Ticket, Accepted> in_flight_;
  std::map<NodeId, std::vector<Share>> by_node_;
};

}  // namespace core::leader
