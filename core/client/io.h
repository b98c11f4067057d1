// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of a step of the client.
//
// The node does no I/O. Its driver feeds it Inputs, one at a time, and carries out each Output so:
//   1. send `send` and pass on `leases` at once: nothing in them depends on this step's save;
//   2. write `save.records` in one transaction, in order; when they are written carry out
//      `save.then` in order. Saves are carried out in the order given.
// So every action is recorded on disk before it is carried out: if the agent dies between the two, the next
// one finds a record of what was about to happen. Every action that names an input as its answer gets that
// input exactly once, whatever happens. For a save that fails on a full disk, see unsaved.h.
//
// The last step of a StartTask waits until Client::may_launch() allows it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/client/lease/lease.h"
#include "core/client/records.h"
#include "core/client/task_life.h"
#include "core/model/alloc/alloc.h"
#include "core/model/cluster/predecessors.h"
#include "core/model/log/event.h"
#include "core/model/log/origin.h"

namespace core::client {

// Both clocks, read once per step: `at` for deadlines, `wall` for what is stored or reported.
struct Now {
  Instant at;
  WallTime wall;
  Duration suspended{};  // for how long `at` has stood still since the boot, while the machine was suspended

  Instant since_boot() const { return at + suspended; }
};

// ---- in: the servers -----------------------------------------------------------------------------

// What comes with the answer to a registration or a heartbeat.
struct ServersSay {
  std::optional<Duration> clock_lead = {};  // of their clock over this machine's
};
struct Registered {
  Duration ttl{};
  std::string cluster_id;  // empty if the server does not say
  ServersSay servers = {};
};
struct RegisterFailed {
  Error error;
};
struct HeartbeatAnswered {
  Duration ttl{};
  ServersSay servers = {};
};
struct HeartbeatFailed {
  Error error;  // Errc::not_found: the servers do not know this node
};
// A server that has proved its identity has refused this machine's certificate as revoked.
struct MachineRemoved {};
// What this node offers has changed since it registered.
struct NodeChanged {
  bool urgent = false;  // other nodes wait for it, so it is not held back for further changes
};

// Everything assigned to this node at `index`: allocation -> its AllocModifyIndex.
struct Assigned {
  Index index;
  std::map<AllocId, Index> allocs;
  std::map<AllocId, model::Predecessor> waits = {};  // allocations that must not start yet
  std::vector<AllocId> kept = {};                    // not to be collected: a replacement needs their data
  Index epoch = {};                                  // model::Epochs::current()
};
struct WatchEnded {
  Error error;
};
// Answers Fetch. Each allocation carries its job.
struct Fetched {
  std::vector<model::AllocPtr> allocs;
};
struct FetchFailed {
  Error error;
};
struct ReportAccepted {};
struct ReportFailed {
  Error error;
};

// ---- in: this machine ----------------------------------------------------------------------------

// Answers PrepareAlloc.
struct AllocPrepared {
  AllocId alloc;
  Status status;
  std::string note = {};  // a remark for the events of its tasks
};
// Answers RemoveAlloc.
struct AllocRemoved {
  AllocId alloc;
  Status status;
};
// Answers StartTask; TaskExited follows.
struct TaskStarted {
  TaskId task;
  std::uint64_t run = 0;
  json::Raw handle;  // what the driver needs to find the task again
};
// Answers StartTask: nothing is running.
struct TaskStartFailed {
  TaskId task;
  std::uint64_t run = 0;
  Error error;
  bool invalid = false;                        // the job describes the task wrongly
  bool recoverable = false;                    // another try may succeed
  std::optional<model::TaskEvent> event = {};  // the event to report; unset: the driver failed
};
// Answers AttachTask: it is running; TaskExited follows.
struct TaskAttached {
  TaskId task;
  std::uint64_t run = 0;
  json::Raw handle;
};
// Answers AttachTask: this run never began, so nothing of it is left.
struct TaskNeverStarted {
  TaskId task;
  std::uint64_t run = 0;
};
// Answers AttachTask: the task is gone, and how it ended is not known.
struct TaskLost {
  TaskId task;
  std::uint64_t run = 0;
  Error error;
};
// Follows TaskStarted or TaskAttached, or answers AttachTask for a task that ended meanwhile.
struct TaskExited {
  TaskId task;
  std::uint64_t run = 0;
  ExitResult result;
  std::optional<model::TaskEvent> passed_on = {};  // to the next job of a chain
};
// An event for users about a task. An empty task name stands for the first task of the group.
struct TaskRemark {
  TaskId task;
  std::string type;  // of the event: "Services", or "Driver" for what its driver does
  std::string text;
  std::optional<model::EventCause> cause = {};  // unset: the type says it
};
// The task runs but does not work, for example because its checks fail. It is restarted, which counts as a
// failure. An empty task name stands for all tasks.
struct TaskUnhealthy {
  TaskId task;
  std::string reason;
  bool for_good = false;  // it has failed, whatever its restart policy says
};
// Whether all checks of the allocation's services exist and pass, and Consul has refused none of them; sent
// when that changes.
struct ChecksJudged {
  AllocId alloc;
  bool good = false;
  bool failed_start = false;  // a check has not passed within its start_period
};
// The checks that do not pass, by task; "" stands for the group. Sent when they change, which is damped.
struct ChecksReported {
  AllocId alloc;
  std::map<std::string, std::vector<model::UnpassedCheck>> checks;
  std::vector<std::string> services = {};  // the registered ones, for a group in the cluster network
};
// Of a group in the cluster network (names/names.h); sent when it changes.
struct NetworkReported {
  AllocId alloc;
  std::string address;
  std::vector<model::Refusal> refusals = {};
  bool drained = false;  // it stops, and no request to it is in progress
  bool again = false;    // the servers have dropped the address, as they do while they lack the node's subnet
  friend bool operator==(const NetworkReported&, const NetworkReported&) = default;
};
struct TemplateChanged {
  TaskId task;
  std::vector<std::string> sources;
};
// A condition of a running task has begun, or has ended if `condition` is empty.
struct ConditionChanged {
  TaskId task;
  model::ConditionKind kind = {};
  std::optional<model::Condition> condition;
};
// Answers Prefetch.
struct PrefetchEnded {
  AllocId alloc;
  model::Prefetched outcome;  // without an index if the job could not be read
  bool recoverable = false;
};
// Answers MeasureDisk: how full the file system of the allocation directories is.
struct DiskMeasured {
  double used_percent = 0;
  double inodes_used_percent = 0;
};
// A save has found the disk full, or the disk has room again.
struct DiskChanged {
  bool full = false;
};
// The allocations that have CSI volumes mounted, or may have; sent when that changes.
struct MountsChanged {
  std::set<AllocId> allocs;
};
// The servers of this epoch know the node's copies of host volumes. Unset: there is nothing to tell any.
struct CopiesReported {
  std::optional<Index> epoch;
};
// All host volumes whose tasks need a lease, because a standby may take over (standby/primary.h).
struct VolumeLeases {
  struct Term {
    std::optional<Instant> ends =
        {};             // as Lease::ends. Unset: the tasks keep what they have, and none starts
    bool over = false;  // the volume has left the node
    friend bool operator==(const Term&, const Term&) = default;
  };
  std::map<std::pair<std::string, std::string>, Term> volumes;  // by namespace and name
};
// The time that next_deadline() gave has come. Also the first input of all.
struct Woke {};

// ---- in: users -----------------------------------------------------------------------------------

// Stop the task (all tasks if empty) and start it again, outside its restart policy.
struct RestartAsked {
  AllocId alloc;
  std::string task;
  std::string reason = "User requested restart";
  bool all = false;  // begin again with all tasks, also those that have ended, in lifecycle order
  model::Origin by = {};
};
struct SignalAsked {
  AllocId alloc;
  std::string task;  // all running tasks if empty
  std::string signal;
};
// Remove one terminal allocation from this node, or all of them (no id).
struct CollectAsked {
  AllocId alloc;
};
// Stop and remove all allocations and take on no new ones, for an agent whose tasks must not outlive it.
struct LeaveAsked {};

using Input =
    std::variant<Registered, RegisterFailed, HeartbeatAnswered, HeartbeatFailed, NodeChanged, Assigned,
                 WatchEnded, Fetched, FetchFailed, ReportAccepted, ReportFailed, AllocPrepared, AllocRemoved,
                 TaskStarted, TaskStartFailed, TaskAttached, TaskNeverStarted, TaskLost, TaskExited,
                 TaskRemark, TaskUnhealthy, ChecksJudged, ChecksReported, NetworkReported, TemplateChanged,
                 PrefetchEnded, DiskMeasured, DiskChanged, Woke, RestartAsked, SignalAsked, CollectAsked,
                 LeaveAsked, MountsChanged, CopiesReported, VolumeLeases, MachineRemoved, ConditionChanged>;

// ---- out: to the servers -------------------------------------------------------------------------

struct Register {              // the node as it is now; answered by Registered or RegisterFailed
  bool was_duplicate = false;  // for RegisterNode
};
struct Heartbeat {     // status ready; answered by HeartbeatAnswered or HeartbeatFailed
  Index settled = {};  // the newest epoch in which all that a restore dropped has ended here
};
struct Watch {};  // subscribe; any number of Assigned, then WatchEnded
struct Fetch {    // answered by Fetched or FetchFailed
  std::vector<AllocId> allocs;
};
// The state of allocations on this node; answered by ReportAccepted or ReportFailed. One is in flight at a
// time. It does not wait for the save, because a restarted agent finds out by itself which tasks run. A
// report that an allocation has ended is an Action instead: it must not reach the servers before the end is
// recorded on disk.
struct Report {
  std::vector<model::AllocClientUpdate> updates;
};
using Request = std::variant<Register, Heartbeat, Watch, Fetch, Report>;

// ---- out: after the save -------------------------------------------------------------------------

// Make the allocation's directories, those of each task too. Some may exist already.
struct PrepareAlloc {
  model::AllocPtr alloc;
  bool inherits =
      false;  // also fetch the data of the previous allocation; if that was on this node, it has ended
  // After that, take over the data of these ended allocations on this node, in this order
  // (client_restore.cpp).
  std::vector<AllocId> survivors = {};
};
// Its tasks are dead: free everything it had except its directories. Ordered again by each agent that
// starts.
struct ReleaseAlloc {
  AllocId alloc;
};
// Remove the directories. The tasks are dead.
struct RemoveAlloc {
  AllocId alloc;
};
struct StartTask {
  TaskId task;
  std::uint64_t run = 0;
  model::AllocPtr alloc;
};
// Abort a start that is in progress. Its StartTask is still answered, only sooner.
struct GiveUpStart {
  TaskId task;
  std::uint64_t run = 0;
};
// Find a task that an earlier agent started. The handle is empty if that agent died while starting it.
struct AttachTask {
  TaskId task;
  std::uint64_t run = 0;
  json::Raw handle;
  model::AllocPtr alloc;
};
// Send `signal` and, if the task has not ended after `timeout`, end it by force.
struct KillTask {
  TaskId task;
  std::uint64_t run = 0;
  std::string signal;
  Duration timeout{};
};
struct SignalTask {
  TaskId task;
  std::uint64_t run = 0;
  std::string signal;
};
// Fetch the images and artifacts that the job's newest version needs for this allocation's group, unless that
// is the version `done`. Not answered if there is nothing to do, or if that version is being fetched already.
// Ends with ReleaseAlloc.
struct Prefetch {
  model::AllocPtr alloc;
  std::uint64_t done = 0;  // a JobModifyIndex
};
struct MeasureDisk {};
using Action = std::variant<PrepareAlloc, ReleaseAlloc, RemoveAlloc, StartTask, GiveUpStart, AttachTask,
                            KillTask, SignalTask, Report, Prefetch, MeasureDisk>;

struct Save {
  std::vector<Record> records;
  std::vector<Action> then;

  bool empty() const { return records.empty() && then.empty(); }
};

// For the supervisor of the task's current run, if there is one. No value: the task has no lease any more.
struct TaskLease {
  TaskId task;
  std::optional<Lease> lease;
};

struct Output {
  std::vector<Request> send;
  Save save;
  std::vector<TaskTransition> transitions;  // to be passed on before `save.then` is carried out
  std::vector<TaskLease> leases;
  std::vector<AllocId> looked_at;  // allocations that may have changed or are gone
};

}  // namespace core::client
