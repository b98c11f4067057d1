// SPDX-License-Identifier: MPL-2.0
// The interface of the client: all that a node does, without I/O. Input in, Output out; io.h says how the
// driver handles both.
//
// Guarantees: every action is recorded before it is carried out; assignments older than one already seen
// change nothing; a task is stopped only by the servers, its own group, a user, or the job's rule for lost
// contact; an agent that starts again adopts the tasks it finds and starts none twice; no allocation starts
// before its predecessors have ended (start_order.h).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/base/log.h"
#include "core/base/rng.h"
#include "core/client/alloc_runner.h"
#include "core/client/assignments.h"
#include "core/client/contact.h"
#include "core/client/dead_allocs.h"
#include "core/client/io.h"
#include "core/client/lease/presence.h"
#include "core/client/reports.h"
#include "core/client/shared_jobs.h"
#include "core/client/start_order.h"

namespace core::client {

struct Config {
  AllocRunner::Options allocs;
  CollectionRules collection;
};

class Client {
 public:
  Client(Config config, Restored restored, Rng rng, Logger logger, Now now);

  // REQUIRES: `now.at` never falls.
  [[nodiscard]] Output step(const Input& input, Now now);
  // When to feed Woke; it may change with every step.
  std::optional<Instant> next_deadline() const;

  // Null if the allocation is not on this node.
  const AllocRunner* alloc(const AllocId& id) const;
  // It has waited for the servers since its start, in vain.
  bool is_alone() const { return tried_alone_ && !presence_.heard(); }
  const std::map<AllocId, AllocRunner>& allocs() const { return allocs_; }
  bool registered() const { return contact_.registered() && !removed_; }
  std::optional<Instant> heard_at() const { return contact_.heard_at(); }
  // Whether the process of a task that is being started may begin now. Not while the servers may have given
  // its allocation to another node without this agent noticing. Ask again after each step.
  bool may_launch(const TaskId& id, Now now) const;
  // The lease to launch the task with; Output::leases renews it.
  std::optional<Lease> lease(const TaskId& id) const;
  bool has_leases() const { return !leased_.empty(); }

 private:
  void on(const Registered& in, Now now, Output& out);
  void on(const RegisterFailed& in, Now now, Output& out);
  void on(const HeartbeatAnswered& in, Now now, Output& out);
  void on(const HeartbeatFailed& in, Now now, Output& out);
  void on(const MachineRemoved& in, Now now, Output& out);
  void on(const NodeChanged& in, Now now, Output& out);
  void on(const Assigned& in, Now now, Output& out);
  void on(const WatchEnded& in, Now now, Output& out);
  void on(const Fetched& in, Now now, Output& out);
  void on(const FetchFailed& in, Now now, Output& out);
  void on(const ReportAccepted& in, Now now, Output& out);
  void on(const ReportFailed& in, Now now, Output& out);
  void on(const AllocPrepared& in, Now now, Output& out);
  void on(const AllocRemoved& in, Now now, Output& out);
  void on(const ChecksJudged& in, Now now, Output& out);
  void on(const ChecksReported& in, Now now, Output& out);
  void on(const NetworkReported& in, Now now, Output& out);
  void on(const PrefetchEnded& in, Now now, Output& out);
  void on(const DiskMeasured& in, Now now, Output& out);
  void on(const DiskChanged& in, Now now, Output& out);
  void on(const MountsChanged& in, Now now, Output& out);
  void on(const CopiesReported& in, Now now, Output& out);
  bool awaits_copies(Now now);
  void on(const Woke& in, Now now, Output& out);
  void on(const RestartAsked& in, Now now, Output& out);
  void on(const SignalAsked& in, Now now, Output& out);
  void on(const CollectAsked& in, Now now, Output& out);
  void on(const LeaveAsked& in, Now now, Output& out);
  template <class TaskInput>
  requires requires(const TaskInput& in) { in.task.alloc; }
  void on(const TaskInput& in, Now now, Output& out);
  void remark_on_lease(AllocRunner& runner, const TaskExited& in, Now now, Output& out);

  AllocRunner* find(const AllocId& id);
  void add(const model::AllocPtr& alloc, Now now, Output& out);
  void remove(const AllocId& id, Now now, Output& out);
  void remove_unlisted(Now now, Output& out);
  void begin(const AllocId& id, Now now, Output& out);
  void begin_again(const AllocId& id, Now now, Output& out);
  void begin_released(Now now, Output& out);
  bool awaited(const AllocId& id) const;
  bool is_kept(const AllocRunner& runner) const;
  void keep(const std::vector<AllocId>& allocs);
  void look_at(const AllocId& id, Now now, Output& out);
  void forget(const AllocId& id, Output& out);
  void collect(Now now, Output& out);
  void measure(Output& out);
  void touch(const AllocId& id) { touched_.insert(id); }
  void look_at_touched(Now now, Output& out);
  void save_seen(Output& out);
  void yield_node(const Error& refusal, Now now);

  // csi/client_halt.cpp
  void follow_halt(Now now, Output& out);
  void stop_plugins(Now now, Output& out);

  // lease/client_leases.cpp
  void on(const VolumeLeases& in, Now now, Output& out);
  std::optional<VolumeLeases::Term> volume_term(const AllocRunner& runner) const;
  std::optional<Lease> disconnect_lease(const TaskId& id) const;
  void catch_up(Now now, Output& out);
  void confirm_after_pause();
  void start_proxies_alone(Now now, Output& out);
  void renew_leases(Output& out);
  void renew_leases(const AllocId& id, Output& out);
  void stop_disconnected(Now now, Output& out);
  std::optional<Instant> disconnect_deadline(const AllocRunner& runner) const;

  // client_restore.cpp
  static bool keeps_data(const model::Allocation& alloc);
  bool dropped_by_restore(const AllocRunner& runner) const;
  void rewrite(AllocRunner& runner, model::Allocation alloc, Now now, Output& out);
  void stop_stray(AllocRunner& runner, Now now, Output& out);
  bool lingers(AllocRunner& runner, Now now, Output& out);
  void follow_restore(Now now, Output& out);
  bool confirm(AllocRunner& runner, Now now, Output& out);
  std::vector<AllocId> survivors_for(const model::Allocation& alloc) const;
  void begin_fresh(AllocRunner& runner, Now now, Output& out);
  void took_over(const AllocPrepared& in, Now now, Output& out);

  Config config_;
  Rng rng_;
  Logger log_;
  Presence presence_;
  Contact contact_;
  Assignments assignments_;
  Reports reports_;
  DeadAllocs dead_;
  StartOrder order_;
  SharedJobs jobs_;
  std::map<AllocId, AllocRunner> allocs_;
  Deadlines<AllocId> deadlines_;    // of the runners
  Deadlines<AllocId> disconnects_;  // of allocations that must stop after a time without servers
  std::set<AllocId> touched_;       // by this step: their records, reports and deadlines may have changed
  std::optional<std::set<AllocId>> kept_;  // Assigned::kept; unset until the first list
  std::set<AllocId> leased_;               // those whose tasks have leases
  std::set<AllocId> refetching_;           // not confirmed since the agent was paused
  bool tried_alone_ = false;
  VolumeLeases volume_leases_;
  std::size_t removing_ = 0;
  bool begun_ = false;
  bool measuring_ = false;
  bool disk_full_ = false;
  bool seen_unsaved_ = false;
  bool leaving_ = false;
  bool removed_ = false;  // from the cluster, until a registration succeeds
  bool halting_ = false;  // all allocations are to stop, and have not been told yet
  Instant collect_at_ = Instant::min();
  Index epoch_;  // of the newest assignments
  std::set<AllocId> mounted_;
  std::set<AllocId> ending_plugins_;       // storage plugins that are to stop when nothing needs them
  std::map<AllocId, Instant> idle_since_;  // of allocations that linger without a process
  std::optional<Instant> restore_at_;
  std::optional<Index> copies_reported_;
  std::optional<Instant> copies_awaited_until_;
  std::map<AllocId, std::vector<AllocId>> taking_over_;  // PrepareAlloc::survivors, until it is answered
};

}  // namespace core::client
