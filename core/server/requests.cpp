// SPDX-License-Identifier: MPL-2.0
// Takes in commands and barriers, and hands on what Raft made of them.
#include <algorithm>

#include "core/base/limits/load.h"
#include "core/server/commands/revert_notice.h"
#include "core/server/event_parts.h"
#include "core/server/feature_table.h"
#include "core/server/load/backlog.h"
#include "core/server/state.h"
#include "core/server/still_loading.h"

namespace core::server {
namespace {

// Raft answers both reads and proposals by ticket. Tickets count from 1, so the top bit can mark reads.
constexpr std::uint64_t kReadBit = std::uint64_t{1} << 63;
// Marks the leader's own reads. The other bits are the time of the question.
constexpr std::uint64_t kOwnBit = kReadBit >> 1;
// How long an EvalsUpdated event waits for another write with which it can share a disk sync.
constexpr Duration kPatience = 2ms;

// A registration or a heartbeat shows that the node is alive, whether or not the write succeeds.
void note_life(Duties& duties, const NodeId& node, model::NodeStatus status, Answer& answer, Instant now) {
  if (status == model::NodeStatus::down) return;
  answer.heartbeat_ttl = duties.heartbeats.beat(node, now);
  answer.heartbeat_grace = duties.heartbeats.grace();
}
// The command itself, if it is a heartbeat.
template <class Command>
std::optional<UpdateNodeStatus> heartbeat_in(const Command& command) {
  if constexpr (std::is_same_v<Command, UpdateNodeStatus>) return command;
  return std::nullopt;
}
void note_life(Duties& duties, const std::optional<UpdateNodeStatus>& heartbeat, Answer& answer,
               Instant now) {
  if (heartbeat) note_life(duties, heartbeat->node, heartbeat->status, answer, now);
}

// A follower may apply a plan before the leader does, and tell a client of the new allocation.
bool names_unknown_alloc(const UpdateAllocs& command, const model::StateView& view) {
  return std::ranges::any_of(command.allocs,
                             [&](const auto& update) { return !view.alloc_identity(update.id); });
}
bool names_unknown_alloc(const ClaimCsiVolume& command, const model::StateView& view) {
  return !view.alloc(command.alloc);
}

bool names_unknown_order(const FeatureCommand& command, const model::StateView& view) {
  return command.row().names_unknown_order != nullptr &&
         command.row().names_unknown_order(command.value(), view);
}

// Stops, drains and the like are never refused: they may be what ends the overload.
bool adds_work(const Command& command) {
  if (const auto* set = command.get_if<SetVariable>()) return !model::is_internal(set->variable);
  return command.is<RegisterJob>() || command.is<DispatchJob>() || command.is<EvaluateJob>() ||
         command.is<ForcePeriodic>();
}

bool is_log_behind(const State& s) {
  return s.proposals.in_flight() > limits::kUnappliedWritesMax &&
         s.pressure.unapplied(s.now) > limits::kUnappliedMax && !s.disk_full;
}

// Evaluations that have waited for room or for their time are old without any overload. A more urgent job
// passes the queue, and so does not add to its own wait.
bool would_wait_for_scheduler(const State& s, const Command& command) {
  if (s.duties->broker.ready() <= limits::kReadyEvalsMax || s.scheduler.pause_eval_broker ||
      command.is<SetVariable>())
    return false;
  const auto* const next = s.duties->broker.peek();
  const auto* const registered = command.get_if<RegisterJob>();
  return next != nullptr && next->triggered_by == model::trigger::kJobRegister &&
         s.wall - next->create_time > limits::kEvalWaitMax &&
         (registered == nullptr || registered->job.priority <= next->priority);
}

Result<Prepared> admitted(Result<Prepared> registration, const model::StateView& view) {
  if (registration.ok())
    TRY(check_hooks(&Feature::server, &FeatureTable::admit_job,
                    std::get<Write>(*registration).event.as<model::JobRegistered>(), view));
  return registration;
}

std::size_t estimated_bytes(const model::AllocsUpdatedByClient& report) {
  constexpr std::size_t kEach = 200;
  auto bytes = kEach * report.allocs.size();
  for (const auto& alloc : report.allocs)
    for (const auto& [name, task] : alloc.task_states) {
      bytes += kEach * (1 + task.events.size() + task.checks.size());
      for (const auto& event : task.events) {
        bytes += event.display_message.size();
        for (const auto& [key, value] : event.details) bytes += key.size() + value.size();
      }
    }
  return bytes;
}

// The reports of one step share log entries.
class MergedReports {
 public:
  MergedReports(State& s, Output& out) : s_(s), out_(out) {}

  void add(Ticket ticket, model::AllocsUpdatedByClient&& report) {
    // The estimate is rough, and one node's report must not make those of others too large.
    const auto bytes = estimated_bytes(report);
    if (bytes_ + bytes > limits::kEventBytesMax / 32) propose();
    bytes_ += bytes;
    std::ranges::move(report.allocs, std::back_inserter(event_.allocs));
    std::ranges::move(report.evals, std::back_inserter(event_.evals));
    tickets_.push_back(ticket);
  }

  void propose() {
    if (tickets_.empty()) return;
    const auto added = s_.proposals.add(std::exchange(event_, {}), s_.wall,
                                        {.ticket = tickets_.front(),
                                         .answer = {},
                                         .lease = {},
                                         .merged = {tickets_.begin() + 1, tickets_.end()}});
    s_.proposals_urgent = true;
    if (!added.ok())
      for (const auto ticket : tickets_) out_.replies.push_back({ticket, added.error()});
    tickets_.clear();
    bytes_ = 0;
  }

 private:
  State& s_;
  Output& out_;
  model::AllocsUpdatedByClient event_;
  std::vector<Ticket> tickets_;
  std::size_t bytes_ = 0;
};

struct Take {
  State& s;
  Request& request;
  Output& out;
  MergedReports& reports;

  void operator()(CollectGarbage&) const {
    model::Evaluation eval;
    eval.id = EvalId{make_uuid(s.rng)};
    eval.type = model::core_job::kType;
    eval.priority = model::kPriorityCore;
    eval.triggered_by = model::trigger::kScheduled;
    eval.job_id = JobId{model::core_job::kForceGc};
    eval.create_index = eval.modify_index = s.view->index();
    s.duties->broker.enqueue(std::make_shared<const model::Evaluation>(std::move(eval)), s.now, s.wall);
    out.replies.push_back({request.ticket, Answer{}});
  }

  // Answered once a majority has confirmed this leader, as a consistent read is. Otherwise another leader may
  // have been elected before, for which the lock is not renewed.
  void operator()(RenewLock& command) const {
    auto held = check_holder(*s.view, command.variable, command.lock_id);
    if (held.ok()) held = s.duties->variable_locks.renew(command.variable, s.now);
    if (!held.ok()) return out.replies.push_back({request.ticket, held.error()});
    on_barrier(s, {request.ticket}, out);
  }

  void operator()(RegisterJob& command) const {
    if (command.reverts)
      call_hooks(&Feature::server, &FeatureTable::on_input, s, std::any(RevertNotice{&command.job}));
    carry_out(command);
  }

  void operator()(FeatureCommand& command) const {
    if (command.row().take_report == nullptr) return carry_out(command);
    const auto taken = command.row().take_report(s, command.value());
    out.replies.push_back({request.ticket, taken.ok() ? Result<Answer>(Answer{}) : taken.error()});
  }

  void operator()(TakeTurn& command) const {
    const auto fail = [this](Error error) { out.replies.push_back({request.ticket, std::move(error)}); };
    const auto context = setting(s);
    const auto node = authenticated(command.node, command.secret_id, context);
    if (!node.ok()) return fail(node.error());
    const auto alloc = s.view->alloc(command.alloc);
    if (!alloc || alloc->node_id != command.node) return fail({Errc::not_found, "Allocation not found"});
    if (command.over) {
      s.duties->turns.end(alloc->id);
    } else if (const auto taken = s.duties->turns.take(*s.view, *alloc, command.has_one, s.now);
               !taken.ok()) {
      return fail(taken.error());
    }
    on_barrier(s, {request.ticket}, out);  // as above
  }

  template <class Command>
  void operator()(Command& command) const {
    carry_out(command);
  }

  template <class Command>
  void carry_out(Command& command) const {
    if constexpr (requires { names_unknown_alloc(command, *s.view); })
      if (s.applied < s.raft.commit() && names_unknown_alloc(command, *s.view))
        return out.replies.push_back(
            {request.ticket, Error{Errc::unavailable, "the leader does not know the allocation yet"}});
    if constexpr (requires { names_unknown_order(command, *s.view); })
      if (s.applied < s.raft.commit() && names_unknown_order(command, *s.view))
        return out.replies.push_back(
            {request.ticket, Error{Errc::unavailable, "the leader does not know the order yet"}});
    // A repeated request is answered before it is checked again: the checks could fail because of what it did
    // the first time.
    if (const auto settled = request.id.set() ? s.view->request(request.id) : nullptr) {
      out.replies.push_back({request.ticket, settled_answer(*settled)});
      name_child(out.replies.back().result, *s.view);
      return;
    }
    const bool is_work = adds_work(request.command);
    const auto caller = is_work ? caller_id(request.origin) : 0;
    const bool has_small_share = is_work && s.duties->shares.is_small(caller);
    if (is_work && !has_small_share && (is_log_behind(s) || would_wait_for_scheduler(s, request.command))) {
      s.pressure.on_refusal();
      return out.replies.push_back({request.ticket, overloaded()});
    }
    auto context = setting(s);
    const auto heartbeat = heartbeat_in(command);
    auto prepared = prepare(std::move(command), context);
    if constexpr (std::is_same_v<Command, RegisterJob>) prepared = admitted(std::move(prepared), *s.view);
    if (!prepared.ok()) {
      // The first copy of the request may still be on its way through the log, and be the reason why this one
      // was refused. Then the caller is told to ask again.
      const bool twice = request.id.set() && s.proposals.under_way(request.id);
      out.replies.push_back(
          {request.ticket, twice
                               ? Error{Errc::unavailable, "a request with the same ID is already in progress"}
                               : std::move(prepared).error()});
      return;
    }
    if (heartbeat && heartbeat->status == model::NodeStatus::ready)
      s.duties->roll_call.on_heartbeat(*s.view, heartbeat->node, heartbeat->settled.value_or(Index{}), s.now);
    if (auto* answer = std::get_if<Answer>(&*prepared)) {
      note_life(*s.duties, heartbeat, *answer, s.now);
      answer->nodes = s.view->node_count();
      out.replies.push_back({request.ticket, std::move(*answer)});
      return;
    }
    auto& write = std::get<Write>(*prepared);
    note_life(*s.duties, heartbeat, write.answer, s.now);
    if (const auto* event = write.event.template get_if<model::NodeRegistered>())
      note_life(*s.duties, event->node.id, event->node.status, write.answer, s.now);
    write.answer.nodes = s.view->node_count();
    if (s.restoring) {
      out.replies.push_back({request.ticket, Error{Errc::busy, "a snapshot is being restored"}});
      return;
    }
    if (s.disk_full) {
      out.replies.push_back({request.ticket, *s.disk_full});
      return;
    }
    if (auto allowed = s.levels.check(write.event); !allowed.ok()) {
      out.replies.push_back({request.ticket, std::move(allowed).error()});
      return;
    }
    if constexpr (std::is_same_v<Command, UpdateAllocs>)
      if (!request.id.set())
        return reports.add(request.ticket,
                           std::move(*write.event.template get_if<model::AllocsUpdatedByClient>()));
    reports.propose();
    if (is_work) s.duties->shares.add(caller, s.now);
    if (has_small_share && s.duties->broker.ready() > limits::kShortQueueMax && !write.answer.eval_id.empty())
      s.duties->broker.prefer(write.answer.eval_id);
    auto added = s.proposals.add(std::move(write.event), s.wall,
                                 {.ticket = request.ticket,
                                  .answer = std::move(write.answer),
                                  .lease = {},
                                  .request = request.id,
                                  .origin = std::move(request.origin)});
    s.proposals_urgent = true;
    s.restoring = added.ok() && std::is_same_v<Command, RestoreSnapshot>;
    if (!added.ok()) out.replies.push_back({request.ticket, std::move(added).error()});
  }
};

}  // namespace

Setting setting(State& s) {
  return {.view = *s.view,
          .rng = s.rng,
          .eval_ids = s.eval_ids,
          .now = s.wall,
          .region = s.config.region,
          .rejects_jobs = s.scheduler.reject_job_registration,
          .memory_max = s.scheduler.memory_oversubscription,
          .versions_kept = s.config.versions_kept,
          .submission_bytes_max = s.config.submission_bytes_max,
          .token_lifetimes = s.config.token_lifetimes,
          .proposals = &s.proposals,
          .servers = &s.levels.configuration()};
}

void on_requested(State& s, Requested input, Output& out) {
  out.replies.reserve(input.requests.size());
  MergedReports reports(s, out);
  // The answer to a heartbeat renews the leases of tasks, which a new leader may be waiting out.
  const bool doubtful =
      s.duties && s.now - s.duties->unconfirmed_since.value_or(s.now) > s.config.raft.election_timeout;
  if (doubtful) confirm_leadership(s, out);
  for (auto& request : input.requests) {
    if (s.duties && !awaits_level(s) &&
        !(doubtful && (request.command.is<UpdateNodeStatus>() || request.command.is<RegisterNode>()))) {
      request.command.visit(Take{s, request, out, reports});
    } else if (const auto* beat = request.command.get_if<UpdateNodeStatus>();
               beat != nullptr && s.loading && s.loading->takes_heartbeats()) {
      out.replies.push_back({request.ticket, s.loading->heartbeat(*beat, s.now, s.wall)});
    } else {
      out.replies.push_back({request.ticket, Error{Errc::no_leader, "No cluster leader"}});
    }
  }
  reports.propose();
}

void on_barrier(State& s, const BarrierAsked& input, Output& out) {
  if (has_only_outline(s))
    return out.replies.push_back({input.ticket, Error{Errc::no_leader, kStillLoading}});
  step_raft(s, raft::ReadAsked{input.ticket | kReadBit}, out);
}

void confirm_leadership(State& s, Output& out) {
  step_raft(
      s, raft::ReadAsked{static_cast<std::uint64_t>(s.now.time_since_epoch().count()) | kOwnBit | kReadBit},
      out);
}

void on_disk_full(State& s, const DiskFull& input, Output& out) {
  s.disk_full.reset();
  if (!input.reason) return;
  const auto& why = input.reason->detail;
  s.disk_full = Error{Errc::no_space, "the disk is full, nothing is written until it has space: " + why};
  s.proposals.answer_all(
      {Errc::unknown_fate, "the disk is full; the write may still be carried out when it has space: " + why},
      out.replies);
}

namespace {

void propose_whole(State& s, model::Event event, std::optional<Proposals::LeaseRef> lease,
                   const std::function<void(bool)>& on_outcome = {}) {
  const char* const name = model::name_of(event);
  const bool urgent = !event.is<model::EvalsUpdated>();
  // If there are too many proposals already, or a server cannot apply this one yet, the duty proposes the
  // event again later.
  auto added =
      s.restoring ? Status(Error{Errc::busy, "a snapshot is being restored"}) : s.levels.check(event);
  if (added.ok())
    added = s.proposals.add(std::move(event), s.wall,
                            {.ticket = 0, .answer = {}, .lease = lease, .on_outcome = on_outcome});
  if (urgent)
    s.proposals_urgent = true;
  else
    s.proposals_due = s.proposals_due.value_or(s.now + kPatience);
  if (added.ok()) return;
  LOG(s.log, warn, "cannot propose", {"event", name}, {"error", added.error()});
  if (on_outcome) on_outcome(false);
  if (!lease) return;
  s.duties->check.settle(lease->plan);
  s.duties->broker.nack(lease->eval, lease->token, s.now);
}

}  // namespace

void propose(State& s, model::Event event, std::optional<Proposals::LeaseRef> lease) {
  if (lease) return propose_whole(s, std::move(event), lease);
  for (auto& part : in_parts(std::move(event))) propose_whole(s, std::move(part), std::nullopt);
}

// The duties outlive their proposals: see drop_duties() and renew_duties().
void propose_batch(State& s, std::vector<model::Event> events, leader::OnOutcome on_outcome) {
  std::vector<model::Event> parts;
  for (auto& event : events) std::ranges::move(in_parts(std::move(event)), std::back_inserter(parts));
  struct Batch {
    leader::OnOutcome on_outcome;
    std::size_t open = 0;
    bool applied = true;
  };
  const auto batch = std::make_shared<Batch>(Batch{std::move(on_outcome), parts.size()});
  for (auto& part : parts)
    propose_whole(s, std::move(part), std::nullopt, [&s, batch](bool applied) {
      batch->applied &= applied;
      if (--batch->open == 0) batch->on_outcome(batch->applied, s.now);
    });
}

void name_child(Result<Answer>& answer, const model::StateView& view) {
  if (!answer.ok() || answer->eval_id.empty()) return;
  if (const auto eval = view.eval(answer->eval_id)) answer->job_id = eval->job_id;
}

void flush_proposals(State& s, Output& out) {
  if (!s.proposals_urgent && (!s.proposals_due || s.now < *s.proposals_due)) return;
  s.proposals_urgent = false;
  s.proposals_due.reset();
  if (s.proposals.has_queued()) step_raft(s, s.proposals.take_queued(), out);
}

namespace {

void on_confirmed(State& s, Instant asked) {
  if (s.duties)
    s.duties->unconfirmed_since = asked < s.duties->stall_ended ? std::optional(asked) : std::nullopt;
}

struct OnOutcome {
  State& s;
  Output& out;

  void operator()(const raft::Appended& o) const { s.proposals.on_appended(o); }
  void operator()(const raft::Refused& o) const {
    if ((o.ticket & kOwnBit) != 0) return;
    if ((o.ticket & kReadBit) != 0)
      out.replies.push_back({o.ticket & ~kReadBit, o.error});
    else
      s.proposals.on_refused(o, out.replies);
  }
  void operator()(const raft::ReadReady& o) const {
    const auto ticket = o.ticket & ~kReadBit;
    if ((ticket & kOwnBit) != 0) return on_confirmed(s, Instant(Duration(ticket & ~kOwnBit)));
    if (o.index > s.applied) return s.reads.wait_applied(ticket, o.index);
    Answer answer;
    answer.index = s.view->index();
    out.replies.push_back({ticket, std::move(answer)});
  }
  void operator()(const raft::LeadershipChanged& o) const {
    if (o.role == raft::Role::leader) {
      s.elected = o.term;
    } else {
      s.elected.reset();
      drop_duties(s, out);
    }
    if (s.loading) s.loading->on_leadership(o, s.now);
    call_hooks(&Feature::server, &FeatureTable::on_leadership, s, o);
    out.leadership = o;
  }
  void operator()(const raft::TransferDone& o) const {
    if (s.loading) s.loading->on_transfer_done();
    out.operations.push_back(o);
  }
  void operator()(const raft::PeerChangeDone& o) const { out.operations.push_back(o); }
  void operator()(const raft::ConfigurationChanged& o) const {
    s.levels.use(o.configuration);
    out.configuration = o.configuration;
  }
  void operator()(const raft::Diverged& o) const {
    LOG(s.log, error, "this server's Raft log has diverged from the cluster's", {"index", o.index});
    out.diverged = true;
  }
};

}  // namespace

void step_raft(State& s, const raft::Input& input, Output& out) {
  auto raft_out = s.raft.step(input, s.now);
  auto outcomes = std::exchange(raft_out.outcomes, {});
  if (s.loading) s.loading->on_raft(raft_out);
  s.pressure.on_saving(raft_out.save, s.now);
  out.raft.push_back(std::move(raft_out));
  for (const auto& outcome : outcomes) std::visit(OnOutcome{s, out}, outcome);
}

}  // namespace core::server
