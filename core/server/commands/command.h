// SPDX-License-Identifier: MPL-2.0
// The commands that ask a server for a change, and their answer. HTTP handlers and clients need nothing else
// of a server in order to write. The commands of a feature are in its table (core/server/feature_table.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/containers/one_of.h"
#include "core/base/feature_level.h"
#include "core/model/caller.h"
#include "core/model/log/event.h"
#include "core/model/log/origin.h"
#include "core/model/request.h"
#include "core/server/commands/backup_commands.h"
#include "core/server/commands/csi_api.h"
#include "core/server/commands/feature_command.h"
#include "core/server/commands/identity_commands.h"
#include "core/server/commands/job_commands.h"
#include "core/server/commands/turn_command.h"
#include "core/server/commands/variable_commands.h"

namespace core::server {

// A number that the driver of a server chooses for a request. Each is answered exactly once.
using Ticket = std::uint64_t;

struct DeleteEvals {  // finished or not, while nothing is scheduled
  static constexpr const char* kName = "Eval.Delete";
  static constexpr std::uint16_t kMethod = 64;
  static constexpr FeatureLevel kSince = kLevel2;
  std::vector<EvalId> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalIDs", &DeleteEvals::evals);
  }
};
struct RegisterNode {
  static constexpr const char* kName = "Node.Register";
  static constexpr std::uint16_t kMethod = 4;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::anyone;  // a node that is known already must show its secret
  model::Node node;
  bool was_duplicate = false;  // this agent was refused as one, and has not been registered since
  Witnessed witnessed = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Node", &RegisterNode::node);
    visit("WasDuplicate", &RegisterNode::was_duplicate);
    visit("Witnessed", &RegisterNode::witnessed);
  }
};
struct UpdateNodeStatus {  // a client's heartbeat
  static constexpr const char* kName = "Node.UpdateStatus";
  static constexpr std::uint16_t kMethod = 5;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  model::NodeStatus status = model::NodeStatus::ready;
  // The newest epoch in which the node has stopped all that a restore dropped. Clients always send it:
  // a server of 0.6 releases a node that sends none after a while.
  std::optional<Index> settled = {};
  std::string instance = {};  // core/model/node/instance.h
  Witnessed witnessed = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &UpdateNodeStatus::node);
    visit("SecretID", &UpdateNodeStatus::secret_id);
    visit("Status", &UpdateNodeStatus::status);
    visit("SettledEpoch", &UpdateNodeStatus::settled);
    visit("Instance", &UpdateNodeStatus::instance);
    visit("Witnessed", &UpdateNodeStatus::witnessed);
  }
};
struct DrainNode {
  static constexpr const char* kName = "Node.UpdateDrain";
  static constexpr std::uint16_t kMethod = 6;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::node;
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
  static constexpr std::uint16_t kMethod = 7;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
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
  static constexpr std::uint16_t kMethod = 8;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &EvaluateNode::node);
  }
};
struct PurgeNode {
  static constexpr const char* kName = "Node.Deregister";
  static constexpr std::uint16_t kMethod = 9;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
  NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &PurgeNode::node);
  }
};
struct UpdateAllocs {  // what a client reports of its allocations
  static constexpr const char* kName = "Node.UpdateAllocs";
  static constexpr std::uint16_t kMethod = 10;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::node;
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
  static constexpr std::uint16_t kMethod = 11;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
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
  static constexpr std::uint16_t kMethod = 65;
  static constexpr FeatureLevel kSince = kLevel2;
  std::vector<AllocId> allocs;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocIDs", &MoveAllocs::allocs);
  }
};
struct UpdateServices {  // registrations for service discovery on a client
  static constexpr const char* kName = "ServiceRegistration.Update";
  static constexpr std::uint16_t kMethod = 18;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::node;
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
  static constexpr std::uint16_t kMethod = 19;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr auto kCaller = model::Caller::none;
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
  static constexpr std::uint16_t kMethod = 35;
  static constexpr FeatureLevel kSince = kLevel2;
  model::RecordsChanged change;
  bool copied = false;  // from the authoritative region, which has checked the records
                        // (core/server/commands/replication.h)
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
  static constexpr std::uint16_t kMethod = 60;
  static constexpr FeatureLevel kSince = kLevel2;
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
  static constexpr std::uint16_t kMethod = 61;
  static constexpr FeatureLevel kSince = kLevel2;
  model::AllocHealthSet health;  // the leader adds its evaluations
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Health", &SetAllocHealth::health);
  }
};
// Operators' requests about CSI volumes. Where a controller has to do the work, the answer does not wait for
// it: the volume's state tells how it went.
enum class CsiOperation { enroll, create, deregister, remove, detach, list, forget_list };
constexpr std::array<std::string_view, 7> words(CsiOperation) {
  return {"register", "create", "deregister", "delete", "detach", "list", "forget-list"};
}
struct ChangeCsiVolume {
  static constexpr const char* kName = "CSIVolume.Change";
  static constexpr std::uint16_t kMethod = 84;
  static constexpr FeatureLevel kSince = kLevel2;
  CsiOperation operation = CsiOperation::enroll;
  model::CsiVolume volume;       // register, create: all of it; others: namespace and id; `list`: plugin too
  bool force = false;            // deregister
  NodeId node;                   // detach: from there
  std::int64_t max_entries = 0;  // list
  std::string next_token;
  CsiVerb verb = CsiVerb::list;  // list: what the controller is to do
  CsiSnapshot snapshot;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Wish", &ChangeCsiVolume::operation);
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
  static constexpr std::uint16_t kMethod = 12;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
  template <class Visit>
  static void fields(Visit&&) {}
};
// An operator restores a snapshot: first the pieces of its database, then the command to use them.
struct SendSnapshotPiece {
  static constexpr const char* kName = "Operator.SnapshotPiece";
  static constexpr std::uint16_t kMethod = 13;
  static constexpr FeatureLevel kSince = kLevel1;
  model::SnapshotPieceSent piece;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Piece", &SendSnapshotPiece::piece);
  }
};
struct RestoreSnapshot {
  static constexpr const char* kName = "Operator.SnapshotRestore";
  static constexpr std::uint16_t kMethod = 14;
  static constexpr FeatureLevel kSince = kLevel1;
  model::SnapshotRestored snapshot;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Snapshot", &RestoreSnapshot::snapshot);
  }
};
// Each declares `kSince`, the level of the first release that knows it: see ServerLevels::check_forwarded().
struct CommandKinds
    : Kinds<RegisterJob, DeregisterJob, EvaluateJob, RegisterNode, UpdateNodeStatus, DrainNode,
            SetEligibility, EvaluateNode, PurgeNode, UpdateAllocs, StopAlloc, CollectGarbage,
            SendSnapshotPiece, RestoreSnapshot, ForcePeriodic, DispatchJob, SetJobStability, UpdateServices,
            DeleteService, ChangeRecords, ChangeDeployment, SetAllocHealth, SetVariable, DeleteVariable,
            AddRootKey, RemoveRootKey, ChangeCsiVolume, ClaimCsiVolume, UnpublishCsiVolume, ReportCsiWork,
            TagJobVersion, NoteScaling, DeleteEvals, RenewLock, ReleaseLock, MoveAllocs, TakeTurn,
            ReportDuplicate, NoteBackup, SealRecoveryKit> {
  using Other = FeatureCommand;
};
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
  // To a node's registration or heartbeat: the cluster's level, and the server's clock unless that is wrong.
  FeatureLevel level = {};
  WallTime time = {};
  Duration heartbeat_grace{};  // how late the next heartbeat may be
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
    visit("FeatureLevel", &Answer::level);
    visit("Time", &Answer::time);
    visit("HeartbeatGrace", &Answer::heartbeat_grace);
  }
};

}  // namespace core::server

extern template class core::OneOf<core::server::CommandKinds>;
