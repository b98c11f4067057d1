// SPDX-License-Identifier: MPL-2.0
// Private to core/server and the features' tables: everything that a server holds between two steps. Free
// functions work on it, by topic: requests.cpp takes commands in, reactions.cpp reacts to applied changes,
// scheduling.cpp hands out evaluations and takes plans back, leadership.cpp builds and drops the duties.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>

#include "core/base/containers/by_type.h"
#include "core/leader/blocked_evals.h"
#include "core/leader/csi_claims.h"
#include "core/leader/deployments.h"
#include "core/leader/drain/drainer.h"
#include "core/leader/eval_broker.h"
#include "core/leader/gc.h"
#include "core/leader/health_tracker.h"
#include "core/leader/heartbeats.h"
#include "core/leader/launches.h"
#include "core/leader/plan_check.h"
#include "core/leader/plan_queue.h"
#include "core/leader/problems/tracker.h"
#include "core/leader/roll_call.h"
#include "core/leader/turns.h"
#include "core/leader/variable_locks.h"
#include "core/server/commands/commands.h"
#include "core/server/load/pressure.h"
#include "core/server/load/shares.h"
#include "core/server/loading.h"
#include "core/server/procedures/runner.h"
#include "core/server/proposals.h"
#include "core/server/reads.h"
#include "core/server/server.h"
#include "core/server/server_levels.h"

namespace core::server {

// What only a leader does; built from state at election, dropped with leadership.
struct Duties {
  leader::EvalBroker broker;
  leader::BlockedEvals blocked;
  leader::PlanQueue plans;
  leader::PlanCheck check;
  leader::HeartbeatTracker heartbeats;
  leader::Drainer drainer;
  leader::Deployments deployments;
  leader::HealthTracker health;
  leader::Launches launches;
  leader::CsiClaims csi_claims;
  leader::VariableLocks variable_locks;
  leader::Turns turns;
  leader::GcSchedule gc;
  enum class Work { placing, housekeeping };
  std::map<std::uint32_t, Work> busy_workers;
  // Evaluations whose plan was accepted only in part. They are scheduled again once that part is applied.
  struct Again {
    ScheduleTask task;
    leader::PlanCheck::Ticket after;
  };
  std::vector<Again> again;
  bool alone = false;  // the last batch has some of them, and no other may place before it ends
  std::shared_ptr<const sched::Roster> roster = {};  // that a worker has used last
  Instant next_batch{};                              // workers get no evaluations before then
  Instant retry_max_plans_at;                        // see kRetryMaxPlans
  ProcedureRunner procedures = {};
  std::optional<Instant> rebalance_at = {};
  Instant raise_level_at{};  // not before: the last proposal of a feature level may be under way
  leader::RollCall roll_call = {};
  leader::ProblemTracker problems = {};
  Instant began{};
  std::map<ServerId, Instant> dismissed = {};                 // see ServerDismissed
  Instant scheduling_paused_until{}, judging_paused_until{};  // while a server is behind
  // Another server may have been elected during a stall. Set until a majority has confirmed this leader after
  // the last one.
  std::optional<Instant> unconfirmed_since = {};
  Instant stall_ended{};
  Shares shares = {};
  ByType features = {};
};

struct State {
  Config config;
  model::SchedulerConfig scheduler;  // the settings in force
  Index records_seen;                // when they were read from the records
  Logger log;
  Rng rng;
  UuidSeries eval_ids;
  raft::Raft raft;
  std::shared_ptr<const model::StateView> view;
  Index applied;  // the log's index: after a restore the view's index may be ahead of it
  Proposals proposals;
  // When queued proposals go to Raft: at the end of this step if they are urgent, else when they are due.
  bool proposals_urgent = false;
  std::optional<Instant> proposals_due;
  Reads reads;
  std::optional<Duties> duties;
  // The term in which this server was elected. Duties begin when an entry of that term is applied: only then
  // is everything applied that earlier leaders committed (Raft §8).
  std::optional<Term> elected;
  bool cluster_created = false;
  std::set<std::string> schedulers_missing = {};  // types of jobs
  std::vector<FailedServer> failed_servers = {};
  CertificateRead certificate = {};
  Compaction compaction;
  ServerLevels levels;
  std::optional<Error> disk_full;  // the answer to writes while the disk is full
  // A restore is in the log and not applied yet. Nothing else is proposed until then: it would be decided by
  // the old state and applied to the restored one.
  bool restoring = false;
  Instant now;
  WallTime wall;
  ByType features = {};  // what they keep on every server
  std::optional<Loading> loading = {};
  Pressure pressure = {};
  bool woke = false;     // this step is that of the timer, of which a turn of the loop has only one
  Instant excused_at{};  // when Raft was last told of a stall
};

inline bool has_only_outline(const State& s) { return s.loading && !s.loading->whole(); }
// The state is that of an old release. The leader writes nothing but its new level, which all else assumes.
inline bool awaits_level(const State& s) { return s.cluster_created && s.levels.in_force() < kOldestLevel; }

// server.cpp: reads the scheduler's settings and the feature level from the state.
void read_settings(State& s);

// requests.cpp
Setting setting(State& s);
void on_requested(State& s, Requested input, Output& out);
void on_barrier(State& s, const BarrierAsked& input, Output& out);
void on_disk_full(State& s, const DiskFull& input, Output& out);
// See Duties::unconfirmed_since.
void confirm_leadership(State& s, Output& out);
// Proposes an event of the leader's own, for whose answer no caller waits. An EvalsUpdated waits up to 2 ms
// for another write to share its disk sync: else a lone client that makes one write after the other would pay
// two syncs for each.
void propose(State& s, model::Event event, std::optional<Proposals::LeaseRef> lease = {});
// The same for a duty, which is told whether all were applied.
void propose_batch(State& s, std::vector<model::Event> events, leader::OnOutcome on_outcome);
// Sets `job_id` in the answer to a repeated request. The stored outcome has only the evaluation, and that
// names the job that was dispatched.
void name_child(Result<Answer>& answer, const model::StateView& view);
// Hands queued proposals to Raft, if it is time.
void flush_proposals(State& s, Output& out);
void step_raft(State& s, const raft::Input& input, Output& out);

// reactions.cpp
// Keeps a blocked evaluation until there is room, or until the jobs are as far that it waits for.
void keep_blocked(State& s, const model::EvalPtr& eval);
// Gives new duties the evaluations that are pending or blocked in the state.
void resume_evals(State& s);
// Each schedules blocked evaluations again: those that any change may help, or those for any class of nodes.
void unblock_escaped(State& s, Index index);
void unblock_all_classes(State& s, Index index);
void on_csi_change(State& s, const model::Change& change);
void on_applied(State& s, Applied input, Output& out);
bool take_due_snapshot(State& s, bool forced);

// scheduling.cpp
void on_scheduled(State& s, Scheduled input);
void on_schedulers_missing(State& s, SchedulersMissing input);
// Checks the queued plans and proposes what fits, while not too many are in flight.
void submit_plans(State& s);
// Forgets in-flight plans that have been applied, and gives evaluations whose proposal was refused back to
// the broker.
void settle_plans(State& s, Output& out);
void hand_out_evals(State& s, Output& out);
// When hand_out_evals() has something to do even if no other input comes.
std::optional<Instant> next_hand_out(const State& s);

// load/own_load.cpp
std::optional<Instant> next_pulse(const State& s);
// `late`: the time since next_pulse().
void excuse_stall(State& s, Duration late, Output& out);
void on_load(State& s, const LoadReported& input, Output& out);
void report_load(State& s, Output& out);

// finding_problems.cpp
// Judges the nodes and servers that are due, and returns what has changed.
model::RecordsChanged find_problems(State& s);
void on_dismissed(State& s, const ServerDismissed& input);
void on_certificate(State& s, CertificateRead input);

// leadership.cpp
leader::HeartbeatConfig heartbeat_config(const Config& config);
void take_up_duties(State& s);
// A restore replaced the state: builds the duties again from it.
void renew_duties(State& s);
void drop_duties(State& s, Output& out);
// Marks nodes as ready that reconnected, once they have reported all their allocations that were unknown.
void welcome_back(State& s, const std::set<NodeId>& nodes);
// Tells the heartbeat tracker which nodes are probably dead. Does nothing on a follower.
void update_suspects(State& s);
// Does what is due by time. That may end this server's leadership.
void advance_duties(State& s, Output& out);
std::optional<Instant> next_duty(const State& s);

}  // namespace core::server
