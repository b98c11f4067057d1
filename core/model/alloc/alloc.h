// SPDX-License-Identifier: MPL-2.0
// One placement of a task group on a node: what the servers decided (desired status) and what the client
// reports (client status).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/containers/kept.h"
#include "core/base/containers/shared.h"
#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/alloc/eval.h"
#include "core/model/alloc/packed_states.h"
#include "core/model/job/job.h"
#include "core/model/job/resources/held.h"
#include "core/model/shape.h"

namespace core::model {

enum class DesiredStatus : std::uint8_t { run, stop, evict };
constexpr std::array<std::string_view, 3> words(DesiredStatus) { return {"run", "stop", "evict"}; }
// unknown: the node is disconnected, and the allocation may still run there.
enum class ClientStatus : std::uint8_t { pending, running, complete, failed, lost, unknown };
constexpr std::array<std::string_view, 6> words(ClientStatus) {
  return {"pending", "running", "complete", "failed", "lost", "unknown"};
}
constexpr bool has_ended(ClientStatus status) {
  return status == ClientStatus::complete || status == ClientStatus::failed || status == ClientStatus::lost;
}

namespace desired {  // Allocation.DesiredDescription
inline constexpr const char* kNotNeeded = "alloc not needed due to job update";
inline constexpr const char* kMigrating = "alloc is being migrated";
inline constexpr const char* kUpdating = "alloc is being updated due to job update";
inline constexpr const char* kLost = "alloc is lost since its node is down";
inline constexpr const char* kTainted = "alloc not needed as node is tainted";
inline constexpr const char* kUnknown = "alloc is unknown since its node is disconnected";
inline constexpr const char* kReconnected = "alloc not needed due to disconnected client reconnect";
inline constexpr const char* kRescheduled = "alloc was rescheduled because it failed";
inline constexpr const char* kPreempted = "Preempted by alloc ID ";  // followed by the id
}  // namespace desired

struct DesiredTransition {
  std::optional<bool> migrate, reschedule, force_reschedule;
  std::optional<bool> no_shutdown_delay = {};
  std::optional<bool> elsewhere = {};  // with `migrate`: rather not to the node where it is
  std::optional<bool> surge = {};      // to be replaced, and stopped when its replacement is healthy
  std::optional<bool> prefetch = {};   // its node is to fetch what the job's newest version needs
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Migrate", &DesiredTransition::migrate);
    visit("Reschedule", &DesiredTransition::reschedule);
    visit("ForceReschedule", &DesiredTransition::force_reschedule);
    visit("NoShutdownDelay", &DesiredTransition::no_shutdown_delay, kLevel2);
    visit("Elsewhere", &DesiredTransition::elsewhere, kLevel2);
    visit("Surge", &DesiredTransition::surge, kLevel3);
    visit("Prefetch", &DesiredTransition::prefetch, kLevel3);
  }
};

struct RescheduleEvent {
  WallTime time;
  AllocId previous_alloc;
  NodeId previous_node;
  Duration delay{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RescheduleTime", &RescheduleEvent::time);
    visit("PrevAllocID", &RescheduleEvent::previous_alloc);
    visit("PrevNodeID", &RescheduleEvent::previous_node);
    visit("Delay", &RescheduleEvent::delay);
  }
};
struct RescheduleTracker {
  std::vector<RescheduleEvent> events;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Events", &RescheduleTracker::events);
  }
};

// The health of an allocation within its deployment. Once set, it changes only when a healthy allocation
// fails.
struct AllocHealth {
  std::optional<bool> healthy;
  bool canary = false;  // placed beside the allocations of the old version
  Timestamp at;         // when its health was determined
  Index modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Healthy", &AllocHealth::healthy);
    visit("Timestamp", &AllocHealth::at);
    visit("Canary", &AllocHealth::canary);
    visit("ModifyIndex", &AllocHealth::modify_index);
  }
};

// The working value. A server stores small records instead (core/model/cluster/alloc_record.h), and makes
// these on demand. Reading the metrics or the task states of one, or the resources of an ended one, may then
// read the disk.
struct Allocation {
  AllocId id;
  std::string ns = "default";
  EvalId eval_id;
  std::string name;  // "<job id>.<group>[<index>]"
  NodeId node_id;
  std::string node_name;
  JobId job_id;
  JobPtr job;  // the version placed; not in the field list
  std::uint64_t job_version = 0;
  std::string task_group;
  Shared<std::map<std::string, Resources>> task_resources;  // with concrete ports
  Shared<Resources> shared;                                 // the group's disk and networks
  Shared<Holdings> held;  // cores and devices that its tasks have exclusively
  Kept<AllocMetric> metrics;
  DesiredStatus desired_status = DesiredStatus::run;
  ClientStatus client_status = ClientStatus::pending;
  DesiredTransition desired_transition;
  Shared<std::string> desired_description;
  std::string client_description;
  PackedStates task_states;
  Shared<AllocId> previous_allocation, next_allocation;
  std::vector<AllocId> preempted_allocations;  // had to stop to make room for this one
  Shared<AllocId> preempted_by;
  std::optional<RescheduleTracker> reschedule_tracker;
  Shared<DeploymentId> deployment_id;
  AllocHealth health;  // DeploymentStatus
  Shared<EvalId> followup_eval;
  Index create_index, modify_index, alloc_modify_index;  // alloc_modify_index: last server-side write
  WallTime create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Allocation::id);
    visit("Namespace", &Allocation::ns);
    visit("EvalID", &Allocation::eval_id);
    visit("Name", &Allocation::name);
    visit("NodeID", &Allocation::node_id);
    visit("NodeName", &Allocation::node_name);
    visit("JobID", &Allocation::job_id);
    visit("JobVersion", &Allocation::job_version);
    visit("TaskGroup", &Allocation::task_group);
    visit("TaskResources", &Allocation::task_resources);
    visit("SharedResources", &Allocation::shared);
    visit("Held", &Allocation::held);
    visit("Metrics", &Allocation::metrics);
    visit("DesiredStatus", &Allocation::desired_status);
    visit("DesiredDescription", &Allocation::desired_description);
    visit("DesiredTransition", &Allocation::desired_transition);
    visit("ClientStatus", &Allocation::client_status);
    visit("ClientDescription", &Allocation::client_description);
    visit("TaskStates", &Allocation::task_states);
    visit("PreviousAllocation", &Allocation::previous_allocation);
    visit("NextAllocation", &Allocation::next_allocation);
    visit("PreemptedAllocations", &Allocation::preempted_allocations);
    visit("PreemptedByAllocation", &Allocation::preempted_by);
    visit("RescheduleTracker", &Allocation::reschedule_tracker);
    visit("DeploymentID", &Allocation::deployment_id);
    visit("DeploymentStatus", &Allocation::health);
    visit("FollowupEvalID", &Allocation::followup_eval);
    visit("CreateIndex", &Allocation::create_index);
    visit("ModifyIndex", &Allocation::modify_index);
    visit("AllocModifyIndex", &Allocation::alloc_modify_index);
    visit("CreateTime", &Allocation::create_time);
    visit("ModifyTime", &Allocation::modify_time);
  }
  bool server_terminal() const { return desired_status != DesiredStatus::run; }
  bool client_terminal() const { return has_ended(client_status); }
  bool terminal() const { return server_terminal() || client_terminal(); }
  JobKey job_key() const { return {ns, job_id}; }
  bool is_canary() const { return health.canary; }
  bool is_healthy() const { return health.healthy.value_or(false); }
  bool is_unhealthy() const { return !health.healthy.value_or(true); }
};
using AllocPtr = std::shared_ptr<const Allocation>;

// The allocation as it has to stop, because `by` takes its room.
Allocation preempted(Allocation alloc, const AllocId& by);
// Resources an allocation takes of its node: all tasks and the group's share.
Amount amount(const Allocation& alloc);
// The index in "<job>.<group>[<index>]"; nullopt if the name has none.
std::optional<std::uint64_t> name_index(std::string_view alloc_name);
std::string alloc_name(const JobId& job, std::string_view group, std::uint64_t index);
// The API's Allocation (zero-valued members left out, Job spliced in from `job_json` if not empty) and
// its list stub, as JSON text. Resources are included in the old and the new form.
std::string alloc_to_api(const Allocation& alloc, std::string_view job_json, Shape shape = Shape::current);
// `with_resources` adds AllocatedResources, as ?resources=true asks.
std::string alloc_stub_to_api(const Allocation& alloc, std::string_view job_type, bool with_resources = false,
                              bool with_task_states = true);
void write_alloc_stub(json::Writer& w, const Allocation& alloc, std::string_view job_type,
                      bool with_resources, bool with_task_states);
// The text shown for the event: its own message if it has one, else one made from its type and details.
std::string display_message(const TaskEvent& event);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::Allocation)
}  // namespace core
