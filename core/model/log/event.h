// SPDX-License-Identifier: MPL-2.0
// The events of the kernel; those of a feature are in its table (core/model/feature_table.h). Events are all
// writes to the state. An event records a decision, and contains every id, time and
// random choice that it needs, so that all servers apply it with the same result. The state changes only by
// events from the Raft log, which the state machine turns into Changes. Payloads are compact JSON of the
// field lists, so that the log can be printed for people.
//
// Numbers of event types are part of the log format: never reuse one. Each event declares the feature level
// from which servers can apply it, and so does each member that was added later (needed_level.h).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/containers/one_of.h"
#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/access/variable.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/plan.h"
#include "core/model/alloc/registration.h"
#include "core/model/job/derived/children.h"
#include "core/model/job/job.h"
#include "core/model/job/resources/csi.h"
#include "core/model/log/event_backups.h"
#include "core/model/log/event_host_volumes.h"
#include "core/model/log/event_jobs.h"
#include "core/model/log/event_node_identity.h"
#include "core/model/log/event_variables.h"
#include "core/model/log/feature_event.h"
#include "core/model/node/node.h"
#include "core/model/record.h"
#include "core/model/settings/scheduler_config.h"

namespace core::model {

struct NodeRegistered {
  static constexpr std::uint16_t kType = 3;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "NodeRegistered";
  Node node;
  std::vector<Evaluation> evals;
  // If set, the node is bound to this member, and is not taken from an instance that has just registered.
  std::optional<CertifiedMember> by = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Node", &NodeRegistered::node);
    visit("Evals", &NodeRegistered::evals);
    visit("Member", &NodeRegistered::by, kLevel4);
  }
};

struct NodeStatusChange {
  NodeId node;
  NodeStatus status = NodeStatus::down;
  std::string description;
  std::string event;  // text for the node's event list; empty for none
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &NodeStatusChange::node);
    visit("Status", &NodeStatusChange::status);
    visit("Description", &NodeStatusChange::description);
    visit("Event", &NodeStatusChange::event);
  }
};
struct NodeStatusChanged {
  static constexpr std::uint16_t kType = 4;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "NodeStatusChanged";
  std::vector<NodeStatusChange> nodes;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Nodes", &NodeStatusChanged::nodes);
    visit("Evals", &NodeStatusChanged::evals);
  }
};

struct NodeDrainChanged {
  static constexpr std::uint16_t kType = 5;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "NodeDrainChanged";
  NodeId node;
  std::optional<DrainStrategy> drain;  // unset: stop draining
  bool mark_eligible = false;
  std::string event;
  std::vector<Evaluation> evals;
  std::map<std::string, std::string> meta = {};  // what the operator says about it
  json::Raw moves = {};  // of volumes, which begin with the drain; only their feature reads them
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &NodeDrainChanged::node);
    visit("DrainStrategy", &NodeDrainChanged::drain);
    visit("MarkEligible", &NodeDrainChanged::mark_eligible);
    visit("Event", &NodeDrainChanged::event);
    visit("Evals", &NodeDrainChanged::evals);
    visit("Meta", &NodeDrainChanged::meta, kLevel2);
    visit("Moves", &NodeDrainChanged::moves, kLevel4, kOmittedIfUnused);
  }
};

struct NodeEligibilityChanged {
  static constexpr std::uint16_t kType = 6;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "NodeEligibilityChanged";
  NodeId node;
  Eligibility eligibility = Eligibility::eligible;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &NodeEligibilityChanged::node);
    visit("Eligibility", &NodeEligibilityChanged::eligibility);
    visit("Evals", &NodeEligibilityChanged::evals);
  }
};

struct NodesDeregistered {
  static constexpr std::uint16_t kType = 7;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "NodesDeregistered";
  std::vector<NodeId> nodes;
  std::vector<Evaluation> evals;
  std::string collected_by;  // "node-gc" if garbage collection asked for it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Nodes", &NodesDeregistered::nodes);
    visit("Evals", &NodesDeregistered::evals);
    visit("CollectedBy", &NodesDeregistered::collected_by);
  }
};

struct EvalsUpdated {
  static constexpr std::uint16_t kType = 8;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "EvalsUpdated";
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Evals", &EvalsUpdated::evals);
  }
};

// Objects that garbage collection found old enough to delete. Missing ids are skipped.
struct Reaped {
  static constexpr std::uint16_t kType = 9;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "Reaped";
  std::string collected_by;  // "eval-gc", "job-gc", ...
  std::vector<EvalId> evals;
  std::vector<AllocId> allocs;
  std::vector<JobKey> jobs;
  std::vector<DeploymentId> deployments = {};
  bool unfinished = false;  // also evaluations that are not finished: an operator wants them gone
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CollectedBy", &Reaped::collected_by);
    visit("Evals", &Reaped::evals);
    visit("Allocs", &Reaped::allocs);
    visit("Jobs", &Reaped::jobs);
    visit("Deployments", &Reaped::deployments, kLevel2);
    visit("Unfinished", &Reaped::unfinished, kLevel2);
  }
};

// Verified plans and the evaluations that they complete, applied together.
struct PlansApplied {
  static constexpr std::uint16_t kType = 10;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "PlansApplied";
  std::vector<Plan> plans;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Plans", &PlansApplied::plans);
    visit("Evals", &PlansApplied::evals);
  }
};

struct AllocClientUpdate {
  AllocId id;
  ClientStatus client_status = ClientStatus::pending;
  std::string client_description;
  TaskStates task_states;
  AllocHealth health = {};  // the client sets `healthy` and `at`, the servers the rest
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &AllocClientUpdate::id);
    visit("ClientStatus", &AllocClientUpdate::client_status);
    visit("ClientDescription", &AllocClientUpdate::client_description);
    visit("TaskStates", &AllocClientUpdate::task_states);
    visit("DeploymentStatus", &AllocClientUpdate::health);
  }
};
struct AllocsUpdatedByClient {
  static constexpr std::uint16_t kType = 11;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "AllocsUpdatedByClient";
  std::vector<AllocClientUpdate> allocs;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Allocs", &AllocsUpdatedByClient::allocs);
    visit("Evals", &AllocsUpdatedByClient::evals);
  }
};

struct AllocTransitionsSet {
  static constexpr std::uint16_t kType = 12;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "AllocTransitionsSet";
  std::map<AllocId, DesiredTransition> allocs;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Allocs", &AllocTransitionsSet::allocs);
    visit("Evals", &AllocTransitionsSet::evals);
  }
};

// Written once, by the first leader.
struct ClusterCreated {
  static constexpr std::uint16_t kType = 13;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "ClusterCreated";
  std::string cluster_id;
  std::string region;
  std::optional<SchedulerConfig> scheduler = {};
  std::optional<FeatureLevel> level = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ClusterID", &ClusterCreated::cluster_id);
    visit("Region", &ClusterCreated::region);
    visit("SchedulerConfig", &ClusterCreated::scheduler);
    visit("FeatureLevel", &ClusterCreated::level, kLevel3);
  }
};

// A piece of a snapshot that is being restored. Pieces come in order; a piece that starts over, or belongs to
// another restore, discards the pieces before it.
struct SnapshotPieceSent {
  static constexpr std::uint16_t kType = 14;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "SnapshotPieceSent";
  std::string restore;  // identifies this restore
  std::uint64_t offset = 0;
  std::string bytes;  // base64
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Restore", &SnapshotPieceSent::restore);
    visit("Offset", &SnapshotPieceSent::offset);
    visit("Bytes", &SnapshotPieceSent::bytes);
  }
};

// All pieces were sent: the database that they form replaces the state.
struct SnapshotRestored {
  static constexpr std::uint16_t kType = 15;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "SnapshotRestored";
  std::string restore;
  std::uint64_t size = 0;
  std::string digest;                    // SHA-256 of the database in hex, from the snapshot's trailer
  bool roll_call = false;                // begin one: core/model/settings/restore_roll.h
  bool takeover = false, trial = false;  // core/server/cluster/takeover.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Restore", &SnapshotRestored::restore);
    visit("Size", &SnapshotRestored::size);
    visit("Digest", &SnapshotRestored::digest);
    visit("RollCall", &SnapshotRestored::roll_call, kLevel4);
    visit("Takeover", &SnapshotRestored::takeover, kLevel5);
    visit("Trial", &SnapshotRestored::trial, kLevel5);
  }
};

// A deployment is paused, resumed, or ended, because it failed or a user ended it. With `revert` its job goes
// back to the newest stable version, which is chosen when the event is applied.
struct DeploymentStatusSet {
  static constexpr std::uint16_t kType = 40;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "DeploymentStatusSet";
  DeploymentId deployment;
  DeploymentStatus status = DeploymentStatus::running;
  std::string description;
  bool revert = false;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DeploymentID", &DeploymentStatusSet::deployment);
    visit("Status", &DeploymentStatusSet::status);
    visit("Description", &DeploymentStatusSet::description);
    visit("Revert", &DeploymentStatusSet::revert);
    visit("Evals", &DeploymentStatusSet::evals);
  }
};

// The canaries of these groups are promoted: their other allocations may be replaced too.
struct DeploymentPromoted {
  static constexpr std::uint16_t kType = 41;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "DeploymentPromoted";
  DeploymentId deployment;
  std::vector<std::string> groups;  // none: all
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DeploymentID", &DeploymentPromoted::deployment);
    visit("Groups", &DeploymentPromoted::groups);
    visit("Evals", &DeploymentPromoted::evals);
  }
};

// A user sets the health of a deployment's allocations, which overrides what clients report.
struct AllocHealthSet {
  static constexpr std::uint16_t kType = 42;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "AllocHealthSet";
  DeploymentId deployment;
  std::vector<AllocId> healthy, unhealthy;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DeploymentID", &AllocHealthSet::deployment);
    visit("Healthy", &AllocHealthSet::healthy);
    visit("Unhealthy", &AllocHealthSet::unhealthy);
    visit("Evals", &AllocHealthSet::evals);
  }
};

// Service instances that are added to the cluster's own catalogue, changed, or removed from it.
struct ServicesChanged {
  static constexpr std::uint16_t kType = 30;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "ServicesChanged";
  std::vector<ServiceRegistration> services;
  std::vector<std::string> removed;  // ids
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Services", &ServicesChanged::services);
    visit("Removed", &ServicesChanged::removed);
  }
};

// Records that operators set or delete. Nothing is applied if a condition in `only_if` does not hold.
struct RecordsChanged {
  static constexpr std::uint16_t kType = 60;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "RecordsChanged";
  struct Condition {
    RecordKey record;
    Index modify_index;  // 0: the record must not exist
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Record", &Condition::record);
      visit("ModifyIndex", &Condition::modify_index);
    }
  };
  std::vector<Condition> only_if;
  std::vector<Record> records;
  std::vector<RecordKey> removed;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("OnlyIf", &RecordsChanged::only_if);
    visit("Records", &RecordsChanged::records);
    visit("Removed", &RecordsChanged::removed);
  }
};

// Changes to CSI volumes and their claims.
struct CsiVolumesChanged {
  static constexpr std::uint16_t kType = 80;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "CSIVolumesChanged";
  struct Key {
    std::string ns = "default", id;
    AllocId alloc;  // the allocation that has the claim
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Namespace", &Key::ns);
      visit("VolumeID", &Key::id);
      visit("AllocID", &Key::alloc);
    }
  };
  struct Removal {
    Key volume;
    bool force = false;  // ignore claims of finished allocations
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Volume", &Removal::volume);
      visit("Force", &Removal::force);
    }
  };
  struct Claimed {
    Key by;
    CsiClaim claim;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("By", &Claimed::by);
      visit("Claim", &Claimed::claim);
    }
  };
  struct Finished {  // an attach or detach by the controller
    Key claim;
    std::map<std::string, std::string> context;
    std::string failure;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Claim", &Finished::claim);
      visit("Context", &Finished::context);
      visit("Failure", &Finished::failure);
    }
  };
  std::vector<CsiVolume> volumes;  // new contents, except for the claims
  std::vector<Removal> removed;
  std::vector<Claimed> claimed;
  std::vector<Key> released;  // claims of allocations that no longer mount the volume
  std::vector<Finished> attached, detached;
  std::vector<Record> listings;  // requests to list a plugin's volumes, or the plugin's answers
  std::vector<RecordKey> listings_done;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &CsiVolumesChanged::volumes);
    visit("Removed", &CsiVolumesChanged::removed);
    visit("Claimed", &CsiVolumesChanged::claimed);
    visit("Released", &CsiVolumesChanged::released);
    visit("Attached", &CsiVolumesChanged::attached);
    visit("Detached", &CsiVolumesChanged::detached);
    visit("Listings", &CsiVolumesChanged::listings);
    visit("ListingsDone", &CsiVolumesChanged::listings_done);
  }
};

struct EventKinds
    : Kinds<JobRegistered, JobDeregistered, NodeRegistered, NodeStatusChanged, NodeDrainChanged,
            NodeEligibilityChanged, NodesDeregistered, EvalsUpdated, Reaped, PlansApplied,
            AllocsUpdatedByClient, AllocTransitionsSet, ClusterCreated, SnapshotPieceSent, SnapshotRestored,
            PeriodicLaunched, JobDispatched, JobStabilitySet, ServicesChanged, RecordsChanged,
            DeploymentStatusSet, DeploymentPromoted, AllocHealthSet, VariableSet, VariableDeleted,
            RootKeyAdded, RootKeyRemoved, CsiVolumesChanged, JobVersionTagged, JobScalingNoted,
            VariableLocked, VariableUnlocked, HostVolumesChanged, MemberBound, DuplicateRefused,
            RestoreRollCalled, BackupNoted, RecoveryKitSealed> {
  using Other = FeatureEvent;
};
using Event = OneOf<EventKinds>;

std::uint16_t type_of(const Event& event);
const char* name_of(const Event& event);
// Empty for an unknown type.
std::string_view event_name(std::uint16_t type);
bool is_event_name(std::string_view name);
Bytes encode_payload(const Event& event);
// Errc::corrupt for an unknown type or a payload that does not decode.
Result<Event> decode_event(std::uint16_t type, ByteView payload);

}  // namespace core::model

extern template class core::OneOf<core::model::EventKinds>;
