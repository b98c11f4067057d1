// SPDX-License-Identifier: MPL-2.0
// What a feature may add to a server (core/base/feature.h). feature_rows.h and duties/usual.h make the rows.
#pragma once

#include <any>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/feature.h"
#include "core/base/json_members.h"
#include "core/health/problem.h"
#include "core/leader/problems/tracker.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/procedures/procedure.h"
#include "core/server/cluster/problems.h"
#include "core/server/cluster/takeover.h"
#include "core/server/duties/turn.h"
#include "core/server/queries/losses.h"
#include "core/server/queries/open_work.h"
#include "core/server/reads.h"
#include "core/server/rpc/rpc_rights.h"
#include "core/server/types.h"

namespace core::server {

// A duty of the leader that follows the state. Its object is in Duties.
struct Duty {
  // Its place among the kernel's duties.
  enum class Order { first, before_health, last };

  void (*rebuild)(State&);
  void (*on_change)(State&, const model::Change&);
  void (*advance)(State&, Output&);
  std::optional<Instant> (*next_deadline)(const State&);
  Order order = Order::first;
};
// Those of the kernel and of the features, in the order in which they run (duties/list.cpp).
std::span<const Duty> all_duties();

// Adds to one part of the list of problems.
struct ProblemSource {
  struct Findings {
    std::vector<health::Suspicion> found;
    Duration next;  // until the next search; a source may shorten it
  };
  leader::ProblemTracker::Part part;
  void (*find)(State&, Findings&);
  // Whether a new leader searches at once, if the part is not one that it always searches.
  bool (*is_in_use)(const model::StateView&) = nullptr;
};

struct ProcedureSteps {
  procedures::Kind kind;
  // The step that no node reports. It follows from the state, so a new leader resumes where the last one
  // stopped.
  NextStep (*next_step)(Turn&);
  Command (*cancellation)(const procedures::Procedure&);
};

struct FeatureTable {
  std::span<const CommandRow> commands = {};
  std::span<const RpcRequest> requests = {};  // of nodes, besides commands; the agent answers them
  std::span<const QueryRow> queries = {};
  std::span<const Duty> duties = {};
  std::span<const ProblemSource> problems = {};
  std::span<const ProcedureSteps> procedures = {};

  // ---- the kernel's commands and queries ----

  // May refuse a registration, once the job is valid and has its namespace and pool.
  Status (*check_job)(const model::JobRegistered&, const model::StateView&) = nullptr;
  // The last step of a registration. `as_written`: the job is no revert and no scaling of a stored version.
  Status (*complete_job)(model::Job&, bool as_written, const model::StateView&, Answer&) = nullptr;
  // Warns of what depends on the servers that the cluster has.
  void (*warn_of_job)(const model::Job&, const Setting&, Answer&) = nullptr;
  // May refuse a complete registration because of what is running now. Dry runs do not call it.
  Status (*admit_job)(const model::JobRegistered&, const model::StateView&) = nullptr;
  void (*complete_drain)(model::NodeDrainChanged&, Setting&, Answer&) = nullptr;
  void (*warn_of_purge)(const NodeId&, const model::StateView&, Answer&) = nullptr;
  // The node is about to take no new work, by a drain or by its eligibility.
  void (*warn_of_ineligible)(const NodeId&, const model::StateView&, Answer&) = nullptr;
  // Removes what is not credible from a node's report about an allocation.
  void (*check_report)(model::TaskStates&, const model::Allocation&, const model::StateView&) = nullptr;
  void (*describe_volume)(JsonMembers&, const model::DynamicHostVolume&, const model::StateView&) = nullptr;
  // A text that changes whenever the node has to fetch the list of its images again.
  std::string (*stamp_images)(const model::StateView&, const NodeId&) = nullptr;
  // Adds allocations of other nodes that this node prepares to take over. It may fetch their images.
  void (*add_arriving)(const model::StateView&, const NodeId&, std::vector<model::AllocPtr>&) = nullptr;
  // Adds what the feature still has to do, besides its procedures.
  void (*add_open_work)(OpenWork&) = nullptr;

  // ---- dry runs ----

  // What would let `job plan` place the group, if it is not room on a node. Empty if the feature knows
  // nothing.
  std::string (*remedy_for_plan)(const model::StateView&, const model::Job&,
                                 const model::TaskGroup&) = nullptr;
  // Whether the leader would give the volume up once its node is gone.
  bool (*gives_up_volume)(const model::StateView&, const model::DynamicHostVolume&) = nullptr;
  // The node on which the leader would put a copy in the volume's place once its node is gone. Empty if none.
  NodeId (*takes_over_volume)(const model::StateView&, const model::DynamicHostVolume&) = nullptr;
  // Corrects and completes what the loss of these nodes would cost.
  void (*add_losses)(const model::StateView& before, const model::StateView& after, const std::set<NodeId>&,
                     Losses&) = nullptr;

  // ---- changes of the state ----

  // Adds the keys of the watches that a change wakes. It may leave out topics that nobody watches.
  void (*add_watch_keys)(const model::Change&, const Topics& watched, std::vector<WatchKey>&) = nullptr;
  // On the leader, before the duties get the change.
  void (*react)(State&, const model::Change&) = nullptr;
  // Adds the records that a restore must not undo, from the state that it replaces. A null one is deleted.
  void (*outlast_restore)(const model::StateView& replaced, const model::StateView& restored,
                          RecordChanges&) = nullptr;
  // Makes a trial cluster forget each way to reach the machines of the cluster that it was restored from.
  void (*isolate_trial)(const model::StateView& restored, Takeover&) = nullptr;
  // May keep the cluster at a feature level, although all servers have a higher one.
  void (*hold_level)(const model::StateView&, const raft::Configuration& servers,
                     std::optional<FeatureLevel>& ceiling) = nullptr;

  // ---- machines that leave ----

  // May refuse to add a server to Raft's configuration.
  Status (*check_new_server)(const model::StateView&, const ServerId&) = nullptr;
  // Adds the nodes that the leader takes for dead before it has heard from them.
  void (*add_suspects)(const model::StateView&, Suspects&) = nullptr;
  // Whether add_suspects has to be asked again after the record has changed.
  bool (*changes_suspects)(const model::Record&) = nullptr;
  // Adds what the feature knows to the facts from which the problems of servers are found.
  void (*add_server_facts)(State&, ServerFacts&) = nullptr;

  // ---- step functions that run on every server; their objects are in State::features ----

  void (*start)(State&) = nullptr;
  void (*on_input)(State&, const std::any& input) = nullptr;  // any feature's FeatureInput
  void (*on_applied)(State&, const Applied&, Output&) = nullptr;
  void (*on_leadership)(State&, const raft::LeadershipChanged&) = nullptr;
  // In each step after the duties, unless a restore is under way.
  void (*propose)(State&, Output&) = nullptr;
  void (*end_step)(State&, Output&) = nullptr;
  std::optional<Instant> (*next_deadline)(const State&) = nullptr;
};

}  // namespace core::server
