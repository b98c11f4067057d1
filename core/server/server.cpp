// SPDX-License-Identifier: MPL-2.0
#include "core/server/server.h"

#include "core/model/settings/cluster_level.h"
#include "core/server/feature_table.h"
#include "core/server/state.h"

namespace core::server {
namespace {

// Works on a copy of the generator, so that the caller's sequence does not advance.
std::uint32_t begin_of_ids(Rng rng) { return static_cast<std::uint32_t>(rng.next()); }

void advance_loading(State& s, Output& out) {
  s.loading->advance(s.now, out.replies);
  if (const auto successor = s.loading->take_successor(s.raft.status(), s.now)) {
    LOG(s.log, info, "this server is still loading its state: handing over the leadership");
    step_raft(s, raft::TransferAsked{successor, 0}, out);
  }
  if (s.loading->whole() && (s.duties || !s.elected)) s.loading.reset();
}

}  // namespace

void read_settings(State& s) {
  s.scheduler = model::scheduler_config(*s.view, s.config.scheduler);
  s.levels.set_in_force(model::cluster_level(*s.view));
  std::optional<FeatureLevel> ceiling;
  call_hooks(&Feature::server, &FeatureTable::hold_level, *s.view, s.raft.status().configuration, ceiling);
  s.levels.set_ceiling(ceiling);
  s.records_seen = s.view->records_index();
}

Server::Server(Config config, raft::Recovered recovered, std::shared_ptr<const model::StateView> view,
               Rng rng, Logger logger) {
  const auto snapshot = recovered.snapshot.last.index;
  const auto applied = recovered.applied;
  const bool created = config.cluster_created;
  auto raft_rng = rng.fork();
  raft::Raft raft(config.raft, std::move(recovered), raft_rng, logger.named("raft"));
  const Compaction compaction(config.snapshot_every, snapshot);
  ServerLevels levels(config.raft.self, raft.status().configuration);
  state_.reset(new State{.config = std::move(config),
                         .scheduler = {},
                         .records_seen = {},
                         .log = logger.named("server"),
                         .rng = rng,
                         .eval_ids = UuidSeries(begin_of_ids(rng)),
                         .raft = std::move(raft),
                         .view = std::move(view),
                         .applied = applied,
                         .proposals = {},
                         .proposals_urgent = false,
                         .proposals_due = std::nullopt,
                         .reads = {},
                         .duties = std::nullopt,
                         .elected = std::nullopt,
                         .cluster_created = created,
                         .compaction = compaction,
                         .levels = std::move(levels),
                         .disk_full = std::nullopt,
                         .restoring = false,
                         .now = {},
                         .wall = {}});
  call_hooks(&Feature::server, &FeatureTable::start, *state_);
  read_settings(*state_);
  auto& s = *state_;
  if (!s.config.outline) return;
  s.loading.emplace(s.config.raft.self, s.view, heartbeat_config(s.config), s.rng.fork());
  LOG(s.log, info, "loading the state; until then this server only takes part in Raft and takes heartbeats");
}

Server::~Server() = default;

const ByType& Server::features() const { return state_->features; }

Output Server::step(Input input, Instant now, WallTime wall) {
  auto& s = *state_;
  const auto late = now - next_pulse(s).value_or(now);
  s.now = now;
  s.wall = wall;
  s.woke = std::holds_alternative<Woke>(input);
  Output out;
  excuse_stall(s, late, out);
  struct Dispatch {
    State& s;
    Output& out;
    void operator()(Requested& in) const { on_requested(s, std::move(in), out); }
    void operator()(BarrierAsked& in) const { on_barrier(s, in, out); }
    void operator()(LoadAwaited& in) const {
      if (has_only_outline(s)) return s.loading->await(in.ticket, s.now);
      out.replies.push_back({in.ticket, Answer{}});
    }
    void operator()(WatchAsked& in) const { s.reads.watch(in.ticket, std::move(in.key), in.deadline); }
    void operator()(WatchDropped& in) const { s.reads.drop(in.ticket); }
    void operator()(RaftInput& in) const {
      if (auto* taken = std::get_if<raft::SnapshotTaken>(&in.input))
        taken->trailing = s.compaction.trailing(taken->trailing);
      if (const auto* asked = std::get_if<raft::PeerChangeAsked>(&in.input))
        if (const auto* add = std::get_if<raft::AddPeer>(&asked->change))
          if (auto allowed =
                  check_hooks(&Feature::server, &FeatureTable::check_new_server, *s.view, add->peer.id);
              !allowed.ok())
            return out.operations.push_back(raft::PeerChangeDone{asked->ticket, std::move(allowed)});
      step_raft(s, in.input, out);
    }
    void operator()(Applied& in) const { on_applied(s, std::move(in), out); }
    void operator()(Scheduled& in) const { on_scheduled(s, std::move(in)); }
    void operator()(Woke&) const {}
    void operator()(LoadReported& in) const { on_load(s, in, out); }
    void operator()(DiskFull& in) const { on_disk_full(s, in, out); }
    void operator()(SchedulersMissing& in) const { on_schedulers_missing(s, std::move(in)); }
    void operator()(WorkersChanged& in) const { s.config.workers = in.workers; }
    void operator()(ServerAnnounced& in) const {
      s.levels.add(std::move(in));
      if (s.duties) s.duties->problems.look_at(leader::ProblemTracker::Part::servers, s.now);
    }
    void operator()(ServerDismissed& in) const { on_dismissed(s, in); }
    void operator()(CertificateRead& in) const { on_certificate(s, std::move(in)); }
    void operator()(ServersFailed& in) const {
      if (std::exchange(s.failed_servers, in.servers) != in.servers) update_suspects(s);
    }
    void operator()(FeatureInput& in) const {
      call_hooks(&Feature::server, &FeatureTable::on_input, s, in.value);
    }
    void operator()(DiskMeasured& in) const {
      s.compaction.on_measured(in);
      out.take_snapshot = !has_only_outline(s) && take_due_snapshot(s, false);
    }
  };
  std::visit(Dispatch{s, out}, input);
  if (const auto deadline = s.raft.next_deadline(); deadline && *deadline <= now)
    step_raft(s, raft::Woke{}, out);
  for (const auto ticket : s.reads.take_expired(now)) out.woken.push_back(ticket);
  if (s.loading) advance_loading(s, out);
  report_load(s, out);
  if (!s.restoring) advance_duties(s, out);
  if (!s.restoring && !awaits_level(s)) {
    call_hooks(&Feature::server, &FeatureTable::propose, s, out);
    submit_plans(s);
  }
  flush_proposals(s, out);
  if (s.restoring && s.proposals.in_flight() == 0) s.restoring = false;
  if (!s.restoring && !awaits_level(s)) hand_out_evals(s, out);
  call_hooks(&Feature::server, &FeatureTable::end_step, s, out);
  return out;
}

std::optional<Instant> Server::next_deadline() const {
  auto waiting = earlier(earlier(state_->reads.next_deadline(), state_->proposals_due), next_pulse(*state_));
  if (state_->loading) waiting = earlier(waiting, state_->loading->next_deadline());
  each_table(&Feature::server, [&](const FeatureTable& table) {
    if (table.next_deadline != nullptr) waiting = earlier(waiting, table.next_deadline(*state_));
  });
  const auto next = earlier(state_->raft.next_deadline(), waiting);
  return state_->restoring ? next : earlier(next, next_duty(*state_));
}

raft::StatusReport Server::status() const { return state_->raft.status(); }
const ServerLevels& Server::levels() const { return state_->levels; }
bool Server::leads() const { return state_->duties.has_value(); }
bool Server::loading() const { return has_only_outline(*state_); }
bool Server::takes_heartbeats() const { return state_->loading && state_->loading->takes_heartbeats(); }
bool Server::applying() const { return state_->applied < state_->raft.commit(); }

Index Server::applied() const { return state_->applied; }
const std::shared_ptr<const model::StateView>& Server::view() const { return state_->view; }
const model::SchedulerConfig& Server::scheduler_config() const { return state_->scheduler; }

Server::DutyCounts Server::counts() const {
  DutyCounts counts{.proposals = state_->proposals.in_flight(), .watches = state_->reads.watching()};
  if (const auto& duties = state_->duties) {
    counts.evals_ready = duties->broker.ready();
    counts.evals_unacked = duties->broker.leased();
    counts.evals_waiting = duties->broker.waiting();
    counts.evals_held_back = duties->broker.held_back();
    counts.evals_blocked = duties->blocked.size();
    counts.plans_queued = duties->plans.size();
    counts.heartbeats = duties->heartbeats.size();
  }
  return counts;
}

}  // namespace core::server
