// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the scheduler (core/base/feature.h).
//
// No hook is called for each node. A block of a job that only some nodes support asks for an attribute of the
// node instead, as a driver does (feasible/feasible.cpp).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "core/model/alloc/alloc.h"
#include "core/model/job/job.h"
#include "core/sched/update_hold.h"

namespace core::sched {

// Exceptions from the rules of scheduling, for the jobs that a feature registers itself.
struct Privileges {
  bool never_preempted = false;
  // For a system job: no other job gets its static ports on the nodes that it is meant for, even while it has
  // no allocation there. It does not preempt an allocation that holds one of them.
  bool owns_static_ports = false;
  // Its allocations count as using no CPU, memory or disk. So they never wait for room, and preempt nothing.
  bool reserves_nothing = false;
  // memory_max applies even if memory oversubscription is off.
  bool oversubscribes_memory = false;
  // For a system job: an outdated allocation keeps running on a node where no new one could replace it.
  bool keeps_outdated = false;
};

struct PrivilegedJobs {
  std::string_view ns;
  std::optional<model::JobType> type = {};  // unset: any
  std::string_view id_prefix = {};
  Privileges privileges = {};
};

// By group, the other groups of its job with which it takes turns in an update (reconcile/turns.h).
using Siblings = std::map<std::string, std::set<std::string>>;

struct FeatureTable {
  // The first row that matches a job applies.
  std::span<const PrivilegedJobs> privileged_jobs = {};
  // True if the feature knows that a running allocation passes its checks now. Asked only about one that its
  // deployment has judged unhealthy.
  bool (*passes_checks)(const model::Allocation&) = nullptr;
  // Adds each pair in both directions.
  void (*add_siblings)(const model::Job&, Siblings&) = nullptr;
  // See update_hold().
  UpdateHold (*hold_update)(const model::StateView&, const model::Job&, const model::TaskGroup&) = nullptr;
};

// None for a user's job.
Privileges privileges_of(const model::Job& job);

}  // namespace core::sched
