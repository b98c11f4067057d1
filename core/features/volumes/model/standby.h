// SPDX-License-Identifier: MPL-2.0
// The standby of host volumes that are used together: a copy of one moment on another node, which a failover
// makes their next generation (docs/internals/protocols/standby.md).
//
//   fencing ──> promoting ──> switching ──> done
//      └────────────┴─────────────┴───────> failed
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/limits/standby.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/model/volume/standby_rules.h"

namespace core::model {

// How long a failover waits after a lease has expired: the grace period, plus time for the kill and for clock
// drift.
inline constexpr Duration kLeaseMargin = limits::kVolumeLeaseGrace + 1s;

// A value of VolumeStandby::stopped_agent: the standby's own agent was stopped, and has had no contact with
// the primary since. In a shutdown of the whole cluster, the primary may have been unable to report its own
// stop.
inline constexpr const char* kAgentOfStandby = "standby";

struct StandbyMember {
  std::string id = {}, name = {}, generation = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &StandbyMember::id);
    visit("Name", &StandbyMember::name);
    visit("GenerationID", &StandbyMember::generation);
  }
  friend bool operator==(const StandbyMember&, const StandbyMember&) = default;
};
using StandbyMembers = std::vector<StandbyMember>;
inline StandbyMember member_for(const DynamicHostVolume& volume) {
  return {volume.id, volume.name, volume.generation.id};
}
bool has_all(const StandbyMembers& copied, const StandbyMembers& wanted);

// The standby's last report. It reports only changes, and not each copy that arrives in time.
struct StandbyStatus {
  StandbyMembers copied = {};
  bool current = false;  // if true, the copy may be newer than `time`
  Timestamp time = {};
  std::string error = {};
  Index epoch = {};  // the last epoch in which the copy was current
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Copied", &StandbyStatus::copied);
    visit("Current", &StandbyStatus::current);
    visit("Time", &StandbyStatus::time);
    visit("Error", &StandbyStatus::error);
    visit("Epoch", &StandbyStatus::epoch);
  }
};

// Maps the id of a volume to the id of the trash entry that contains its data.
using TrashIds = std::map<std::string, std::string>;

enum class FailoverStage {
  fencing,    // leases are no longer extended; the leader waits for the servers' lease to expire
  promoting,  // the standby waits for its lease to expire, then puts a writable copy into its trash
  switching,  // the volumes adopt those entries
  done,
  failed
};
constexpr std::array<std::string_view, 5> words(FailoverStage) {
  return {"fencing", "promoting", "switching", "done", "failed"};
}

struct Failover {
  std::string id = {};  // also the id of the generation that the failover begins
  FailoverStage stage = FailoverStage::fencing;
  Timestamp started = {}, changed = {};
  bool automatic = false;
  Index epoch = {};
  std::string from = {}, to = {};  // names of nodes
  Timestamp copy_time = {};        // these two: from `switching` on
  TrashIds entries = {};
  std::string error = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Failover::id);
    visit("Stage", &Failover::stage);
    visit("Started", &Failover::started);
    visit("Changed", &Failover::changed);
    visit("Automatic", &Failover::automatic);
    visit("Epoch", &Failover::epoch);
    visit("From", &Failover::from);
    visit("To", &Failover::to);
    visit("CopyTime", &Failover::copy_time);
    visit("Entries", &Failover::entries);
    visit("Error", &Failover::error);
  }
};

struct VolumeStandby {
  static constexpr RecordPlace kPlace{.prefix = "volume-standby/"};
  std::string id = {}, ns = {};
  StandbyMembers members = {};      // the first has a `standby` block
  StandbyPolicy policy = {};        // the strictest of their blocks
  NodeId primary = {};              // the node that has the volumes
  std::string address = {};         // of the primary's agent
  bool pooled = false;              // the volumes belong in the primary's Btrfs pool
  NodeId node = {};                 // the standby; may be empty
  std::string pairing = {};         // a UUID that changes with either node; leases and copies belong to it
  std::vector<NodeId> former = {};  // the nodes of the previous pairing, which must learn of its end
  std::string obstacle = {};        // why there is no standby, or why its node could not run the jobs
  StandbyStatus status = {};
  bool suspended = false;  // an operator has canceled a failover, so none begins until the primary is back
  std::optional<Failover> failover = {};  // the last
  // The run of the primary's agent that was stopped while the copy may have lacked writes. No failover begins
  // by itself until a later run has cleared this.
  std::string stopped_agent = {};
  // The primary's tasks need no lease, because the servers have no majority without its machine. `waiver` is
  // the id of that decision. It stays until the primary has confirmed that its tasks have leases again, and
  // no failover passes `fencing` before that.
  bool waived = false;
  std::string waiver = {};
  bool depends_on_standby =
      false;  // the servers have no majority without its machine, so no lease outlasts it
  std::map<std::string, SnapshotPolicy> snapshots =
      {};  // by the ids of the members; the standby keeps them too
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &VolumeStandby::id);
    visit("Namespace", &VolumeStandby::ns);
    visit("Volumes", &VolumeStandby::members);
    visit("Policy", &VolumeStandby::policy);
    visit("PrimaryID", &VolumeStandby::primary);
    visit("Address", &VolumeStandby::address);
    visit("Pooled", &VolumeStandby::pooled);
    visit("NodeID", &VolumeStandby::node);
    visit("PairingID", &VolumeStandby::pairing);
    visit("FormerIDs", &VolumeStandby::former);
    visit("Obstacle", &VolumeStandby::obstacle);
    visit("Status", &VolumeStandby::status);
    visit("Suspended", &VolumeStandby::suspended);
    visit("LastFailover", &VolumeStandby::failover);
    visit("StoppedAgent", &VolumeStandby::stopped_agent, kLevel6);
    visit("Waived", &VolumeStandby::waived, kLevel6);
    visit("WaiverID", &VolumeStandby::waiver, kLevel6);
    visit("DependsOnStandby", &VolumeStandby::depends_on_standby, kLevel6);
    visit("Snapshots", &VolumeStandby::snapshots, kLevel6);
  }

  bool is_fenced() const { return failover && failover->stage < FailoverStage::done; }
  bool is_in(FailoverStage stage) const { return failover && failover->stage == stage; }
  bool has_copy() const { return !node.empty() && has_all(status.copied, members); }
  // Also true while another member is first copied.
  bool has_copy_of(std::string_view volume_id) const;
  bool has_volume(std::string_view volume_id) const;
  // `volume "a"`, or `volumes "a", "b"`.
  std::string label() const;
};

// The order for both the primary and the standby.
struct StandbyOrder {
  VolumeStandby standby = {};
  Index epoch = {};
  std::vector<DynamicHostVolume> volumes = {};  // only the standby gets these two
  std::string token = {};                       // for the primary's agent
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Standby", &StandbyOrder::standby);
    visit("Epoch", &StandbyOrder::epoch);
    visit("Volumes", &StandbyOrder::volumes);
    visit("Token", &StandbyOrder::token);
  }
};

// The primary sends only `pairing` and the members from `stopped_agent` on.
struct StandbyReport {
  std::string id = {}, pairing = {};
  StandbyStatus status = {};       // without its time
  Duration age = {};               // of the copy
  std::string failover = {};       // the id of the failover whose stage `promoting` has ended
  TrashIds entries = {};           // empty if the promotion has failed
  std::string stopped_agent = {};  // see VolumeStandby
  bool resumed = false;            // a later run of that agent sends copies again
  std::string ended_waiver = {};   // its tasks have leases again
  bool shuts_down = false;         // its machine does, and it waits for the volumes to move
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &StandbyReport::id);
    visit("PairingID", &StandbyReport::pairing);
    visit("Status", &StandbyReport::status);
    visit("Age", &StandbyReport::age);
    visit("FailoverID", &StandbyReport::failover);
    visit("Entries", &StandbyReport::entries);
    visit("StoppedAgent", &StandbyReport::stopped_agent, kLevel6);
    visit("Resumed", &StandbyReport::resumed, kLevel6);
    visit("EndedWaiverID", &StandbyReport::ended_waiver, kLevel6);
    visit("ShutsDown", &StandbyReport::shuts_down, kLevel6);
  }
};

// A copy that is older than this lags.
inline Duration current_within(const StandbyPolicy& policy) { return 2 * policy.every + 10s; }

Record to_record(const VolumeStandby& standby);
// Null if there is none.
const VolumeStandby* standby_of(const StateView& view, const DynamicHostVolume& volume);
// Like standby_of(), but null unless the standby's node is up and has a copy.
const VolumeStandby* usable_standby(const StateView& view, const DynamicHostVolume& volume);
bool is_usable(const StateView& view, const VolumeStandby& standby);
// The standby without the members that it has no copy of, which are those that could fail over now.
VolumeStandby copied_part(VolumeStandby standby);
// Whether a job that is not stopped asks for one of the volumes.
bool is_awaited(const StateView& view, const VolumeStandby& standby);
// One line for people: "on node b, with a copy that is at most 30s old".
std::string standby_text(const StateView& view, const VolumeStandby& standby);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::VolumeStandby)
}  // namespace core
