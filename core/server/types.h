// SPDX-License-Identifier: MPL-2.0
// What goes into a server's step and what comes out.
//
// A Command asks for a change; on the leader it becomes an Event, goes through Raft, and is answered when its
// entry has been applied. Tickets are numbers that the driver chooses; each is answered exactly once.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/containers/one_of.h"
#include "core/model/log/change.h"
#include "core/model/log/event.h"
#include "core/model/log/origin.h"
#include "core/model/request.h"
#include "core/model/view.h"
#include "core/raft/io.h"
#include "core/server/commands/csi_api.h"
#include "core/server/commands/host_volume_api.h"
#include "core/server/commands/job_commands.h"
#include "core/server/commands/turn_command.h"
#include "core/server/commands/variable_commands.h"
#include "core/server/compaction.h"

namespace core::sched {
class Roster;
}

namespace core::server {

using Ticket = std::uint64_t;

// ---- commands ----

struct DeleteEvals {  // finished or not, while nothing is scheduled
  static constexpr const char* kName = "Eval.Delete";
  std::vector<EvalId> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalIDs", &DeleteEvals::evals);
  }
};
struct RegisterNode {
  static constexpr const char* kName = "Node.Register";
  model::Node node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Node", &RegisterNode::node);
  }
};
struct UpdateNodeStatus {  // a client's heartbeat
  static constexpr const char* kName = "Node.UpdateStatus";
  NodeId node;
  std::string secret_id;
  model::NodeStatus status = model::NodeStatus::ready;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &UpdateNodeStatus::node);
    visit("SecretID", &UpdateNodeStatus::secret_id);
    visit("Status", &UpdateNodeStatus::status);
  }
};
struct DrainNode {
  static constexpr const char* kName = "Node.UpdateDrain";
  NodeId node;
  std::optional<model::DrainStrategy> drain;  // the leader sets its times; unset: stop draining
  bool mark_eligible = false;
  std::string secret_id = {};  // of a node that drains itself
  std::map<std::string, std::string> meta = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &DrainNode::node);
    visit("DrainSpec", &DrainNode::drain);
    visit("MarkEligible", &DrainNode::mark_eligible);
    visit("SecretID", &DrainNode::secret_id);
    visit("Meta", &DrainNode::meta);
  }
};
struct SetEligibility {
  static constexpr const char* kName = "Node.UpdateEligibility";
  NodeId node;
  model::Eligibility eligibility = model::Eligibility::eligible;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &SetEligibility::node);
    visit("Eligibility", &SetEligibility::eligibility);
  }
};
struct EvaluateNode {
  static constexpr const char* kName = "Node.Evaluate";
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &EvaluateNode::node);
  }
};
struct PurgeNode {
  static constexpr const char* kName = "Node.Deregister";
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &PurgeNode::node);
  }
};
struct UpdateAllocs {  // what a client reports of its allocations
  static constexpr const char* kName = "Node.UpdateAllocs";
  NodeId node;
  std::string secret_id;
  std::vector<model::AllocClientUpdate> allocs;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &UpdateAllocs::node);
    visit("SecretID", &UpdateAllocs::secret_id);
    visit("Allocs", &UpdateAllocs::allocs);
  }
};
struct StopAlloc {
  static constexpr const char* kName = "Alloc.Stop";
  AllocId alloc;
  bool no_shutdown_delay = false;
  bool reschedule = false;  // it counts as failed: its replacement goes elsewhere, by the job's policy
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &StopAlloc::alloc);
    visit("NoShutdownDelay", &StopAlloc::no_shutdown_delay);
    visit("Reschedule", &StopAlloc::reschedule);
  }
};
struct MoveAllocs {  // to other nodes, where there is room
  static constexpr const char* kName = "Alloc.Move";
  std::vector<AllocId> allocs;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocIDs", &MoveAllocs::allocs);
  }
};
struct UpdateServices {  // registrations for service discovery on a client
  static constexpr const char* kName = "ServiceRegistration.Update";
  NodeId node;
  std::string secret_id;
  bool whole = false;  // `services` are all that the node has
  std::vector<model::ServiceRegistration> services;
  std::vector<std::string> removed;  // ids
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &UpdateServices::node);
    visit("SecretID", &UpdateServices::secret_id);
    visit("Whole", &UpdateServices::whole);
    visit("Services", &UpdateServices::services);
    visit("Removed", &UpdateServices::removed);
  }
};
struct DeleteService {  // an operator removes a stale registration
  static constexpr const char* kName = "ServiceRegistration.DeleteByID";
  std::string ns = "default", name, id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &DeleteService::ns);
    visit("ServiceName", &DeleteService::name);
    visit("ID", &DeleteService::id);
  }
};
struct ChangeRecords {  // namespaces, node pools, ACLs
  static constexpr const char* kName = "Record.Change";
  model::RecordsChanged change;
  bool copied = false;  // from the authoritative region, which has checked the records
                        // (core/server/cluster/replication.h)
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Change", &ChangeRecords::change);
    visit("Copied", &ChangeRecords::copied);
  }
};
enum class DeploymentVerb { fail, pause, resume, promote, unblock };
constexpr std::array<std::string_view, 5> words(DeploymentVerb) {
  return {"fail", "pause", "resume", "promote", "unblock"};
}
struct ChangeDeployment {  // an operator's action
  static constexpr const char* kName = "Deployment.Change";
  DeploymentId deployment;
  DeploymentVerb verb = DeploymentVerb::fail;
  std::vector<std::string> groups;  // to promote; empty: all
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DeploymentID", &ChangeDeployment::deployment);
    visit("Verb", &ChangeDeployment::verb);
    visit("Groups", &ChangeDeployment::groups);
  }
};
struct SetAllocHealth {
  static constexpr const char* kName = "Deployment.SetAllocHealth";
  model::AllocHealthSet health;  // the leader adds its evaluations
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Health", &SetAllocHealth::health);
  }
};
// Operators' requests about CSI volumes. Where a controller has to do the work, the answer does not wait for
// it: the volume's state tells how it went.
enum class CsiWish { enroll, create, deregister, remove, detach, list, forget_list };
constexpr std::array<std::string_view, 7> words(CsiWish) {
  return {"register", "create", "deregister", "delete", "detach", "list", "forget-list"};
}
struct ChangeCsiVolume {
  static constexpr const char* kName = "CSIVolume.Change";
  CsiWish wish = CsiWish::enroll;
  model::CsiVolume volume;       // register, create: all of it; others: namespace and id; `list`: plugin too
  bool force = false;            // deregister
  NodeId node;                   // detach: from there
  std::int64_t max_entries = 0;  // list
  std::string next_token;
  CsiVerb verb = CsiVerb::list;  // list: what the controller is to do
  CsiSnapshot snapshot;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Wish", &ChangeCsiVolume::wish);
    visit("Volume", &ChangeCsiVolume::volume);
    visit("Force", &ChangeCsiVolume::force);
    visit("NodeID", &ChangeCsiVolume::node);
    visit("MaxEntries", &ChangeCsiVolume::max_entries);
    visit("NextToken", &ChangeCsiVolume::next_token);
    visit("Verb", &ChangeCsiVolume::verb);
    visit("Snapshot", &ChangeCsiVolume::snapshot);
  }
};
struct CollectGarbage {
  static constexpr const char* kName = "System.GarbageCollect";
  template <class Visit>
  static void fields(Visit&&) {}
};
// An operator restores a snapshot: first the pieces of its database, then the command to use them.
struct SendSnapshotPiece {
  static constexpr const char* kName = "Operator.SnapshotPiece";
  model::SnapshotPieceSent piece;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Piece", &SendSnapshotPiece::piece);
  }
};
struct RestoreSnapshot {
  static constexpr const char* kName = "Operator.SnapshotRestore";
  model::SnapshotRestored snapshot;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Snapshot", &RestoreSnapshot::snapshot);
  }
};
struct CommandKinds
    : Kinds<RegisterJob, DeregisterJob, EvaluateJob, RegisterNode, UpdateNodeStatus, DrainNode,
            SetEligibility, EvaluateNode, PurgeNode, UpdateAllocs, StopAlloc, CollectGarbage,
            SendSnapshotPiece, RestoreSnapshot, ForcePeriodic, DispatchJob, SetJobStability, UpdateServices,
            DeleteService, ChangeRecords, ChangeDeployment, SetAllocHealth, SetVariable, DeleteVariable,
            AddRootKey, RemoveRootKey, ChangeCsiVolume, ClaimCsiVolume, UnpublishCsiVolume, ReportCsiWork,
            TagJobVersion, NoteScaling, DeleteEvals, RenewLock, ReleaseLock, ChangeHostVolume,
            ReportHostVolume, MoveAllocs, TakeTurn> {};
using Command = OneOf<CommandKinds>;

// The answers of all commands in one struct; members that a command does not set stay empty.
struct Answer : model::ResultIndexes {
  Index index;  // of the write; 0 when nothing was written; for RenewLock of the state
  EvalId eval_id;
  std::vector<EvalId> eval_ids;
  Duration heartbeat_ttl{};
  std::uint64_t nodes = 0;
  std::string cluster_id;                    // to a node's registration or heartbeat: the node's cluster
  JobId job_id;                              // the child that was dispatched
  std::optional<std::uint64_t> reverted_to;  // the job's version after an automatic revert
  std::vector<std::string> warnings = {};    // settings of the job that this cluster does not allow
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &Answer::index);
    visit("EvalID", &Answer::eval_id);
    visit("EvalIDs", &Answer::eval_ids);
    visit("EvalCreateIndex", &Answer::eval_create_index);
    visit("JobModifyIndex", &Answer::job_modify_index);
    visit("NodeModifyIndex", &Answer::node_modify_index);
    visit("HeartbeatTTL", &Answer::heartbeat_ttl);
    visit("NumNodes", &Answer::nodes);
    visit("ClusterID", &Answer::cluster_id);
    visit("JobID", &Answer::job_id);
    visit("RevertedJobVersion", &Answer::reverted_to);
    visit("Warnings", &Answer::warnings);
  }
};

// ---- in ----

struct Request {
  Ticket ticket = 0;
  Command command;
  RequestId id;  // unset: the caller will not repeat it
  model::Origin origin = {};
};
struct Requested {
  std::vector<Request> requests;
};
// Asks whether this server may answer a consistent read from its own state (Raft thesis §6.4). Answered by a
// Reply with Answer::index set, once this server has applied at least that index.
struct BarrierAsked {
  Ticket ticket = 0;
};
// What blocking queries wait for: any change to one kind of object, or to one object, or to the
// allocations and evaluations that belong to one.
enum class Topic : std::uint8_t {
  nodes,
  node,
  jobs,
  job,
  evals,
  eval,
  allocs,
  alloc,
  node_allocs,
  assignment,  // of a node: what the servers change of its allocations, and its host volumes
  job_allocs,
  job_evals,
  eval_allocs,
  services,
  service,  // by namespace and name, as jobs
  records,
  deployments,
  deployment,
  job_deployments,
  deployment_allocs,
  variables,
  variable,  // by namespace and path, likewise
  root_keys,
  statuses  // any change to a job or an allocation
};
struct WatchKey {
  Topic topic = Topic::nodes;
  std::string id;  // empty for whole tables; "<namespace>\n<id>" for jobs
  friend auto operator<=>(const WatchKey&, const WatchKey&) = default;
};
std::string watch_id(const model::JobKey& job);
// Wakes the ticket once: at the next change, or at the deadline. Set the watch before you read the state, or
// you miss a change in between.
struct WatchAsked {
  Ticket ticket = 0;
  WatchKey key;
  Instant deadline;
};
struct WatchDropped {
  Ticket ticket = 0;
};
// The result of applying one committed entry.
struct AppliedEntry {
  raft::EntryId id;
  Index index;                // of what it wrote; after a restore it may be ahead of the log's index
  Status outcome = Unit{};    // an Error: the event was refused and changed nothing
  Answer answer;              // indexes and evaluation of what was written
  model::RequestPtr repeats;  // not null: a repeated request, which an earlier entry has settled
  std::uint16_t type = 0;     // of the event; 0: there was none
  WallTime time = {};
  std::shared_ptr<const Bytes> payload = {};
};
// The state machine applied a batch. `view` is the state right after it.
struct Applied {
  std::vector<AppliedEntry> entries;
  std::vector<model::Change> changes;
  std::shared_ptr<const model::StateView> view;
  // The log's index of the newest entry in the batch. The view's index may be ahead of it: a restored
  // snapshot keeps its own indexes, which may be higher.
  Index applied;
  bool replaced = false;  // by a snapshot: `changes` does not list all that changed
};
// A worker is done with the tasks of one batch.
struct Scheduled;
// The deadline has come.
struct Woke {};

// What a worker makes of one evaluation.
struct ScheduleTask {
  model::EvalPtr eval;
  std::string token;          // the broker's lease
  std::uint64_t seed = 0;     // for the worker's generator
  std::uint32_t attempt = 0;  // plans in a row that were refused and placed nothing
};
struct ScheduleBatch {
  std::uint32_t worker = 0;
  std::vector<ScheduleTask> tasks;
  std::shared_ptr<const model::StateView> view;
  std::vector<std::shared_ptr<const model::Plan>> in_flight;  // accepted, but not part of the view yet
  WallTime now;
  model::SchedulerConfig config = {};
  std::uint64_t moves_max = 0;                       // see Config::rebalance
  std::shared_ptr<const sched::Roster> roster = {};  // of an earlier batch, in case no node has changed
};
struct ScheduleResult {
  EvalId eval;
  std::string token;
  std::uint32_t attempt = 0;
  std::string type;                      // the evaluation's
  Duration took{};                       // to schedule it; not measured for core evaluations
  bool core = false;                     // a core evaluation: only `collected` counts
  model::Plan plan;                      // may be empty
  std::vector<model::Evaluation> evals;  // the finished evaluation and its follow-ups
  std::vector<model::Event> collected;   // of a core evaluation: what to remove
  std::vector<AllocId> moves;            // of one that rebalances
};
struct Scheduled {
  std::uint32_t worker = 0;
  std::vector<ScheduleResult> results;
  std::shared_ptr<const sched::Roster> roster = {};  // for later batches; may be null
};

struct RaftInput {
  raft::Input input;
};
// The disk is full or, without a reason, has space again. While it is full, commands that would write are
// refused. Callers of writes in progress are answered that the outcome is unknown: such a write is carried
// out once there is space, or never.
struct DiskFull {
  std::optional<Error> reason;
};
// No server of the region has a scheduler for jobs of these types. Their evaluations wait until one has.
struct SchedulersMissing {
  std::set<std::string> types;
};
// An operator has changed Config::workers. Those that are too many finish their batch.
struct WorkersChanged {
  std::uint32_t workers = 1;
};
// Another server has said which feature level it has.
struct ServerAnnounced {
  ServerId id;
  std::string name;  // empty if it is not known
  FeatureLevel level;
};
using Input = std::variant<Requested, BarrierAsked, WatchAsked, WatchDropped, RaftInput, Applied, Scheduled,
                           Woke, DiskFull, SchedulersMissing, WorkersChanged, ServerAnnounced, DiskMeasured>;

// ---- out ----

struct Reply {
  Ticket ticket = 0;
  Result<Answer> result;
};
struct Output {
  std::vector<raft::Output> raft;  // to be carried out in order, see core/raft/io.h
  std::vector<Reply> replies;
  std::vector<Ticket> woken;  // watches that fired
  std::vector<ScheduleBatch> schedule;
  std::vector<Duration> plans_settled;  // of each applied plan: the time since it was handed in
  bool take_snapshot = false;           // of the state as applied so far; answer with raft::SnapshotTaken
  bool diverged = false;                // this server's log contradicts the cluster's: stop
  std::optional<raft::LeadershipChanged> leadership;
  std::vector<raft::Outcome> operations;  // TransferDone, PeerChangeDone: asked for through RaftInput
  std::optional<raft::Configuration> configuration;  // in force from now on
};

}  // namespace core::server

extern template class core::OneOf<core::server::CommandKinds>;
