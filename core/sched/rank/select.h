// SPDX-License-Identifier: MPL-2.0
// Finds the node for a placement. Every node that takes work in the job's datacenters is looked at: it is
// filtered (with a reason), exhausted (with a dimension), or scored, and the best score wins. Nodes are
// visited in id order from a random start, and of equal scores the first wins, so that schedulers working at
// once do not all choose the same node. Each choice counts as used for the placements after it.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/rng.h"
#include "core/model/alloc/eval.h"
#include "core/model/settings/scheduler_config.h"
#include "core/sched/feasible/distinct.h"
#include "core/sched/fleet/fleet.h"
#include "core/sched/fleet/handover.h"
#include "core/sched/fleet/occupancy.h"
#include "core/sched/fleet/peers.h"
#include "core/sched/rank/candidates.h"
#include "core/sched/rank/owned_ports.h"
#include "core/sched/rank/preempt.h"
#include "core/sched/rank/scan.h"
#include "core/sched/rank/spread.h"

namespace core::sched {

struct SelectOptions {
  Algorithm algorithm = Algorithm::binpack;
  model::PreemptionConfig preemption = {};
  bool memory_max = true;  // tasks may use more memory than is counted
  PortRange dynamic_ports = {};
  // Best nodes whose scores are recorded with the first placement of a group; later ones of the same
  // plan record the node they got, because a plan goes into the log.
  std::size_t score_meta_kept = 5;
  bool follow_depends_on = true;
  bool follow_prefetch = true;
};

// The ports that an allocation has, as a placement states them.
Networks networks_of(const model::Allocation& alloc);

class Selector {
 public:
  using GroupIndex = Peers::GroupIndex;

  // All must outlive the selector. `allocs` are the job's; those that run count as its peers.
  Selector(const Fleet& fleet, const model::Job& job, const std::vector<model::AllocPtr>& allocs,
           SelectOptions options, Rng& rng);
  Selector(const Selector&) = delete;  // its parts refer to each other
  Selector& operator=(const Selector&) = delete;

  struct Wish {
    GroupIndex group = 0;
    std::string name = {};            // the allocation's; empty: any of the group
    std::vector<NodeId> penalty;      // where it failed before
    std::optional<NodeId> preferred;  // taken if it will do, whatever its score
    bool canary = false;
  };
  struct Choice {
    HostIndex host = 0;
    Networks networks;
    model::Holdings held;
    model::AllocMetric metrics;
    std::vector<model::AllocPtr> preempted = {};  // of other jobs: they have to stop
  };
  struct Failure {
    model::AllocMetric metrics;  // why each node would not do
  };
  // The choice is taken: its room, ports, cores and devices are no longer free. If there is no room, and jobs
  // of this type may preempt others, allocations of less important jobs make room.
  std::variant<Choice, Failure> place(const Wish& wish);
  // On that host or not at all; the metrics are about it alone.
  std::variant<Choice, Failure> place_on(HostIndex host, const Wish& wish);
  // Whether the placement may have the room of stopping allocations, which others may not.
  bool succeeds_stopping(const Wish& wish) const { return handover_.offers(slot_of(wish)); }

  // stop() is for an allocation that the plan stops: it is no peer any more, but keeps its room against all
  // but its replacement. It does nothing for one that does not run. resume() takes that back. The allocation
  // must outlive the selector.
  void stop(const model::Allocation& alloc);
  void resume(const model::Allocation& alloc);

  // release() counts the allocation as ended, and does nothing for one that does not run. restore() counts
  // it again, in any order. The allocation must outlive the selector.
  void release(const model::Allocation& alloc);
  void restore(const model::Allocation& alloc);

  // Takes the room of a choice that another selector made for the group.
  void occupy(const Choice& choice, const Wish& wish, const model::Amount& amount);

  const model::PlanGroup& asked(GroupIndex group);
  const Occupancy& occupancy() const { return occupancy_; }

  // Tries to run the group, as the job has it now, in the allocation's place with the ports it has. If that
  // will do, its new resources count instead of the old ones; if not, nothing changes.
  std::optional<model::AllocMetric> update_in_place(const model::Allocation& alloc, GroupIndex group);

  // What a blocked evaluation of the group waits for: see Feasibility.
  void report_classes(GroupIndex group, std::map<std::string, bool>& eligible);
  bool escapes(GroupIndex group);

 private:
  struct Group {
    Distinct distinct;
    Spreads spreads;
    std::unique_ptr<Candidates> candidates;  // made when first needed
    std::string instance = {};               // the allocation they are for, if each has its own volumes
    bool placed = false;                     // a placement of this plan recorded the best scores
    std::set<HostIndex> hopeless = {};       // no room there, whoever is preempted
    std::optional<HostIndex> bound_to = {};  // by a placement of this plan that creates its volumes
    std::size_t seen = 0;                    // of Occupancy::changes(), when `hopeless` was last true
  };
  Candidates& candidates(GroupIndex group, const std::string& instance = {});
  model::Slot slot_of(const Wish& wish) const { return model::slot_of(job_, wish.name, wish.canary); }
  std::variant<Choice, Failure> choose(const Wish& wish);
  std::variant<Choice, Failure> choose_on(HostIndex host, GroupIndex group);
  void end_loan(const Handover::Loan& loan, GroupIndex group, const std::variant<Choice, Failure>& found);
  struct Found {
    Networks networks;
    model::Holdings held;
  };
  Choice take(Group& group, std::size_t candidate, Found found, const Scan& scan);
  Result<Networks> offer_ports(const PortIndex& ports, HostIndex host, const Networks& ask);
  std::optional<Found> try_parts(Candidates& candidates, std::size_t candidate, Scan& scan);
  struct Eviction {
    std::size_t candidate;
    std::vector<model::AllocPtr> victims;
    Found parts;  // what the placement gets once they are gone
    Scores scores;
  };
  std::optional<Choice> preempt(Group& group, std::optional<HostIndex> only,
                                const std::vector<HostIndex>& penalty);
  std::optional<Eviction> eviction(Group& group, std::size_t candidate,
                                   const std::vector<HostIndex>& penalty);
  std::optional<Found> parts_without(const Candidates& candidates, HostIndex host,
                                     const std::vector<model::AllocPtr>& gone, const model::Amount& freed);
  bool fits_once_stopped(const Candidates& candidates, HostIndex host, std::vector<model::AllocPtr> victims);
  void evict(HostIndex host, const std::vector<model::AllocPtr>& victims);
  Failure failure_on(HostIndex host, Group& group);
  std::vector<HostIndex> hosts(const std::vector<NodeId>& nodes) const;

  const Fleet& fleet_;
  const model::Job& job_;
  SelectOptions options_;
  Rng& rng_;
  std::uint64_t rotation_;
  Occupancy occupancy_;
  Handover handover_;
  model::Slot borrower_;  // of the placement that is being looked for
  Peers peers_;
  std::vector<Group> groups_;
  std::set<AllocId> released_, stopped_;
  std::map<AllocId, model::AllocPtr> evicted_;
  Preemption preemption_;
  std::optional<OwnedPorts> owned_ports_;  // made when first needed
};

}  // namespace core::sched
