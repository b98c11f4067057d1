// SPDX-License-Identifier: MPL-2.0
// What a task group requires of a node whatever runs there already: datacenter, drivers, constraints.
// Compiled once for each group. Results that all nodes of a computed class share are cached by class; only
// constraints on unique attributes, and volumes, are checked on every node.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/job.h"
#include "core/sched/feasible/csi_needs.h"
#include "core/sched/feasible/host_volume_needs.h"
#include "core/sched/feasible/level_needs.h"
#include "core/sched/fleet/fleet.h"
#include "core/sched/rules/constraint.h"
#include "core/sched/rules/devices.h"

namespace core::sched {

// Whether the job may run in the datacenter. The job's entries may hold '*' for any run of characters.
bool in_datacenters(const model::Job& job, std::string_view datacenter);
// Whether the node is in one of the job's datacenters and in its node pool.
bool in_reach(const model::Job& job, const model::Node& node);
// Whether the node has the driver, and it is healthy. Nodes that report no drivers have attributes instead.
bool has_driver(const model::Node& node, const std::string& driver);

// Whether groups may have a network of that mode on the node.
bool has_network_mode(const model::Node& node, std::string_view mode);

class Feasibility {
 public:
  // `instance`: the allocation's name, which selects volumes that are per allocation. `alone`: without regard
  // to the groups that share its new volumes.
  Feasibility(const Fleet& fleet, const model::Job& job, const model::TaskGroup& group,
              std::string_view instance = {}, bool alone = false);
  const HostVolumeNeeds& host_volumes() const { return host_volumes_; }

  // Why the host will not do: "missing drivers", "missing compatible host volumes", "missing devices",
  // "missing host network ...", or the constraint as "LTARGET OPERAND RTARGET". Null if it will. The caller
  // has to check the datacenter.
  const std::string* refusal(HostIndex host) {
    const auto& verdict = by_class_[fleet_.hosts()[host].computed_class];
    return verdict.known && !escapes() ? verdict.refusal : look_at(host);
  }

  // Adds the computed classes checked so far, and whether their nodes may do.
  void report_classes(std::map<std::string, bool>& eligible) const;
  // Whether nodes of one class may differ, so that a blocked evaluation cannot rely on classes alone.
  bool escapes() const { return !unique_.empty() || !csi_.empty() || !host_volumes_.empty(); }

 private:
  struct Verdict {
    bool known = false;
    const std::string* refusal = nullptr;
  };
  void compile(const std::vector<model::Constraint>& constraints);
  const std::string* look_at(HostIndex host);
  const std::string* refused_by_class(const model::Node& node);

  const Fleet& fleet_;
  std::vector<std::string> drivers_;
  HostVolumeNeeds host_volumes_;
  CsiNeeds csi_;
  LevelNeeds level_;
  std::vector<DeviceMatcher> devices_;
  std::vector<Predicate> shared_, unique_;
  std::size_t job_rules_ = 0;  // how many of shared_, from the first, are the job's: they come before drivers
  std::map<std::string, std::string> host_networks_;  // name -> the refusal of nodes without it
  std::map<std::string, std::string> needs_engine_;   // attribute -> the refusal of nodes without an engine
  std::string network_mode_;                          // empty: any node will do
  bool needs_vault_ = false;
  std::vector<Verdict> by_class_;
  std::vector<Feasibility> bound_;  // of the other groups that have to run where this one does
};

// Constraints about the job's other allocations, not about the node.
bool is_distinct(const model::Constraint& constraint);

}  // namespace core::sched
