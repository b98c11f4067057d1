// SPDX-License-Identifier: MPL-2.0
#include "agent/server/server_driver.h"

#include <algorithm>
#include <utility>

namespace agent::server {
namespace {

using namespace std::chrono_literals;
using core::server::Ticket;

// Pause before a failed snapshot is tried again: its cause (a full disk, a locked database) may be gone then.
constexpr core::Duration kSnapshotRetry = 30s;
constexpr std::size_t kRequestsReservedMax = 128;
constexpr core::Duration kLoggedTurn = 500ms;

core::server::Activity activity_of_step(const core::server::Input& input) {
  using enum core::server::Activity;
  if (std::holds_alternative<core::server::RaftInput>(input)) return raft;
  if (std::holds_alternative<core::server::Applied>(input)) return applying;
  if (std::holds_alternative<core::server::Scheduled>(input)) return plans;
  if (std::holds_alternative<core::server::Requested>(input)) return commands;
  return std::holds_alternative<core::server::WatchAsked>(input) ? watches : duties;
}

core::leader::GcConfig gc_config(const core::server::Config& config) {
  return {.eval_threshold = config.eval_gc_threshold,
          .batch_eval_threshold = config.batch_eval_gc_threshold,
          .job_threshold = config.job_gc_threshold,
          .node_threshold = config.node_gc_threshold,
          .deployment_threshold = config.deployment_gc_threshold,
          .interval = config.gc_interval};
}

}  // namespace

ServerDriver::ServerDriver(net::uv::Loop& loop, Options options, Recovered recovered, Hooks hooks,
                           core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      hooks_(std::move(hooks)),
      log_(logger.named("server")),
      lock_(std::move(recovered.lock)),
      state_path_(recovered.state_path),
      server_(options_.server, std::move(recovered.raft), recovered.machine->view(), core::Rng(options_.seed),
              logger),
      configuration_(server_.status().configuration),
      events_(options_.events_kept),
      raft_times_(options_.meters),
      snapshot_bytes_(recovered.snapshots->list().empty() ? 0 : recovered.snapshots->list().front().bytes),
      log_writer_(
          loop, std::move(recovered.log),
          {.on_saved =
               [this](std::vector<core::raft::Envelope> then_send, core::raft::Saved saved) {
                 for (const auto& envelope : then_send) hooks_.send(envelope);
                 raft_times_.saved(saved.number, loop_.now());
                 feed(core::server::RaftInput{saved});
               },
           .on_failed = [this](const core::Error& error) { hooks_.on_failed(error); },
           .on_full = [this](std::optional<core::Error> reason) { on_full(log_full_, std::move(reason)); },
           .on_damaged =
               [this](const core::Error& error) {
                 if (hooks_.on_log_damaged) hooks_.on_log_damaged(error);
               },
           .on_measured =
               [this](const store::log::RaftLog::Space& space) {
                 feed(core::server::DiskMeasured{
                     .log = space.used, .snapshot = snapshot_bytes_, .free = space.free});
               }},
          logger),
      state_(
          loop, std::move(*recovered.machine),
          {.on_applied =
               [this](core::server::Applied applied) {
                 if (events_.add(applied) && on_events_) on_events_();
                 if (on_applied_) on_applied_(applied);
                 if (on_peer_changes_) on_peer_changes_(applied);
                 feed(std::move(applied));
               },
           .on_failed =
               [this](const core::Error& error) {
                 if (error.code == core::Errc::corrupt)
                   state_damaged(error);
                 else
                   hooks_.on_failed(error);
               },
           .on_full = [this](std::optional<core::Error> reason) { on_full(state_full_, std::move(reason)); },
           .on_locked = [this](std::optional<core::Error> reason) { on_locked(std::move(reason)); },
           .on_large_log =
               [this](std::uint64_t bytes) {
                 LOG(log_, warn,
                     "the state database's write-ahead log grows, because a program keeps a read transaction "
                     "open: stop that program",
                     {"file", state_path_ + "-wal"}, {"bytes", bytes});
               },
           .on_write =
               [this] {
                 if (on_write_) on_write_();
               }}),
      schedulers_(loop, gc_config(options_.server),
                  [this](core::server::Scheduled scheduled) {
                    for (const auto& result : scheduled.results)
                      if (!result.core) meters().scheduler(result.type).add(result.took);
                    feed(std::move(scheduled));
                  }),
      snapshots_(loop, std::move(recovered.snapshots), state_path_),
      timer_(loop, [this] { feed(core::server::Woke{}); }),
      snapshot_retry_(loop, [this] { take_snapshot(); }),
      flush_(loop, [this] { flush_requests(); }),
      work_(loop, [this](core::server::Load load) { on_load(std::move(load)); }) {
  if (hooks_.on_configuration) hooks_.on_configuration(configuration_);
  if (!options_.bootstrap.peers.empty())
    feed(core::server::RaftInput{core::raft::BootstrapAsked{options_.bootstrap}});
  // Replays cannot reproduce the rows that the earlier release wrote; from a snapshot of them on they can.
  if (recovered.migrated) take_snapshot();
  arm();
}

ServerDriver::~ServerDriver() = default;

void ServerDriver::submit(core::server::Command&& command, core::RequestId id, AnswerDone done,
                          core::model::Origin origin) {
  const auto ticket = next_ticket_++;
  waiting_.emplace(ticket, Waiting{std::move(done), meters().of(command), loop_.now()});
  requests_.push_back(
      {.ticket = ticket, .command = std::move(command), .id = id, .origin = std::move(origin)});
  flush_.schedule();
}

// Requests are large, and the next batch is likely to have as many.
void ServerDriver::flush_requests() {
  auto requests = std::exchange(requests_, {});
  requests_.reserve(std::min(requests.size(), kRequestsReservedMax));
  feed(core::server::Requested{std::move(requests)});
}

void ServerDriver::on_load(core::server::Load load) {
  if (load.turn >= kLoggedTurn)
    LOG(log_, info, "a turn of the event loop was slow", {"took", load.turn}, {"mostly", load.busiest});
  load_reported({self(), std::move(load)});
}

void ServerDriver::barrier(AnswerDone done) {
  const auto ticket = next_ticket_++;
  waiting_.emplace(ticket, Waiting{std::move(done), {}, {}});
  feed(core::server::BarrierAsked{ticket});
}

void ServerDriver::when_loaded(StatusDone done) {
  const auto ticket = next_ticket_++;
  auto tell = [done = std::move(done)](const core::Result<core::server::Answer>& loaded) mutable {
    done(loaded.ok() ? core::ok_status() : loaded.error());
  };
  waiting_.emplace(ticket, Waiting{std::move(tell), {}, {}});
  feed(core::server::LoadAwaited{ticket});
}

Ticket ServerDriver::watch(core::server::WatchKey key, core::Duration wait, std::function<void()> wake) {
  const auto ticket = next_ticket_++;
  watching_.emplace(ticket, std::move(wake));
  // The caller has read view() as it is now. Behind a batch that waits to be applied, the watch would miss
  // that batch's changes. The step comes later, since it may call `wake`, and the caller has no ticket yet.
  inputs_.emplace_front(
      core::server::WatchAsked{.ticket = ticket, .key = std::move(key), .deadline = loop_.now() + wait});
  if (!stepping_) timer_.arm(loop_.now());
  return ticket;
}

void ServerDriver::unwatch(Ticket ticket) {
  if (watching_.erase(ticket) > 0) feed(core::server::WatchDropped{ticket});
}

void ServerDriver::state_damaged(const core::Error& error) {
  if (std::exchange(state_damaged_, true)) return;  // every reader may report it
  if (loading() && hooks_.on_unloadable) return hooks_.on_unloadable(error);
  const auto aside = hooks_.set_state_aside ? hooks_.set_state_aside() : core::ok_status();
  if (aside.ok())
    LOG(log_, error, "state database is damaged: it is set aside, the next start rebuilds it",
        {"path", state_path_});
  else
    LOG(log_, error, "state database is damaged and cannot be set aside: remove it before the next start",
        {"path", state_path_}, {"error", aside.error()});
  hooks_.on_failed(error);
}

void ServerDriver::on_full(std::optional<core::Error>& whose, std::optional<core::Error> reason) {
  const bool was_full = log_full_ || state_full_;
  whose = std::move(reason);
  const auto& left = log_full_ ? log_full_ : state_full_;
  if (left && !was_full) LOG(log_, error, "disk is full, writes wait until it has space", {"error", *left});
  if (!left) LOG(log_, info, "disk has space again");
  feed(core::server::DiskFull{left});
  // Other servers may have space: try to hand leadership to one of them.
  if (left && !was_full && leads() && configuration_.peers.size() > 1)
    transfer(std::nullopt, [](const core::Status&) {});
}

void ServerDriver::on_locked(std::optional<core::Error> reason) {
  if (reason)
    LOG(log_, warn, "another program has the state database locked: changes wait in memory until it is done",
        {"path", state_path_}, {"error", *reason});
  else
    LOG(log_, info, "the state database is free again", {"path", state_path_});
}

// A snapshot is made from the database, which may lack applied entries: wait until it has them.
void ServerDriver::take_snapshot() {
  if (std::exchange(snapshot_under_way_, true)) return;
  when_stored([this](core::Status stored) {
    if (!stored.ok()) return snapshot_taken(std::move(stored).error());
    snapshots_.make(
        [this](core::Result<store::snapshot::Snapshot> snapshot) { snapshot_taken(std::move(snapshot)); });
  });
}

void ServerDriver::snapshot_taken(core::Result<store::snapshot::Snapshot> snapshot) {
  snapshot_under_way_ = false;
  if (!snapshot.ok()) {
    LOG(log_, error, "snapshot failed", {"error", snapshot.error()});
    if (snapshot.error().code == core::Errc::corrupt) return state_damaged(snapshot.error());
    return snapshot_retry_.arm(loop_.now() + kSnapshotRetry);
  }
  snapshot_bytes_ = snapshot->bytes;
  const auto& last = snapshot->meta.last;
  LOG(log_, info, "snapshot complete", {"index", last.index}, {"term", last.term});
  feed(core::server::RaftInput{
      core::raft::SnapshotTaken{.snapshot = snapshot->meta, .trailing = options_.trailing_entries}});
}

core::server::ClusterStatus ServerDriver::cluster() const {
  const auto status = server_.status();
  core::server::ClusterStatus out;
  out.cluster_id = cluster_id();
  for (const auto& peer : status.configuration.peers) {
    if (peer.voter) out.peers.push_back(peer.address);
    if (status.leader == peer.id) out.leader = peer.address;
  }
  return out;
}

void ServerDriver::receive(core::raft::Received message) {
  feed(core::server::RaftInput{std::move(message)});
}

void ServerDriver::unreachable(const core::ServerId& peer) {
  feed(core::server::RaftInput{core::raft::PeerUnreachable{peer}});
}

void ServerDriver::bootstrap(core::raft::Configuration configuration) {
  feed(core::server::RaftInput{core::raft::BootstrapAsked{std::move(configuration)}});
}

void ServerDriver::change_peers(core::raft::PeerChange change, StatusDone done) {
  const auto ticket = next_ticket_++;
  operations_.emplace(ticket, std::move(done));
  feed(core::server::RaftInput{core::raft::PeerChangeAsked{.change = std::move(change), .ticket = ticket}});
}

void ServerDriver::transfer(std::optional<core::ServerId> target, StatusDone done) {
  const auto ticket = next_ticket_++;
  operations_.emplace(ticket, std::move(done));
  feed(core::server::RaftInput{core::raft::TransferAsked{.target = std::move(target), .ticket = ticket}});
}

void ServerDriver::finish(const core::raft::Outcome& operation) {
  std::uint64_t ticket = 0;
  core::Status status = core::ok_status();
  if (const auto* change = std::get_if<core::raft::PeerChangeDone>(&operation))
    ticket = change->ticket, status = change->status;
  else if (const auto* transfer = std::get_if<core::raft::TransferDone>(&operation))
    ticket = transfer->ticket, status = transfer->status;
  const auto it = operations_.find(ticket);
  if (it == operations_.end()) return;
  auto done = std::move(it->second);
  operations_.erase(it);
  done(std::move(status));
}

// step() is not reentrant: inputs that arrive while its output is carried out are queued.
void ServerDriver::feed(core::server::Input input) {
  inputs_.push_back(std::move(input));
  if (stepping_) return;
  stepping_ = true;
  while (!inputs_.empty()) {
    auto next = std::move(inputs_.front());
    inputs_.pop_front();
    const auto now = loop_.now();
    const auto before = work_.switch_to(activity_of_step(next), now);
    auto out = server_.step(std::move(next), now, loop_.wall());
    carry_out(out);
    work_.switch_to(before, loop_.now());
  }
  stepping_ = false;
  arm();
}

void ServerDriver::arm() {
  if (const auto deadline = server_.next_deadline())
    timer_.arm(*deadline);
  else
    timer_.disarm();
}

void ServerDriver::carry_out(core::server::Output& out) {
  for (auto& raft : out.raft) carry_out(raft);
  if (out.diverged) {
    hooks_.on_failed(
        {core::Errc::corrupt,
         "this server's Raft log has diverged from the cluster's; remove its data directory to join again"});
    return;
  }
  for (const auto took : out.plans_settled) meters().plan_submit.add(took);
  if (out.configuration) {
    configuration_ = std::move(*out.configuration);
    if (hooks_.on_configuration) hooks_.on_configuration(configuration_);
  }
  for (const auto& operation : out.operations) finish(operation);
  for (auto& reply : out.replies) answer(reply);
  for (const auto ticket : out.woken) {
    const auto it = watching_.find(ticket);
    if (it == watching_.end()) continue;
    auto wake = std::move(it->second);
    watching_.erase(it);
    wake();
  }
  for (auto& batch : out.schedule) schedulers_.run(std::move(batch));  // after the answers
  if (out.take_snapshot) take_snapshot();
  for (auto& request : out.features)
    for (const auto& carry_out : on_feature_requests_) carry_out(request);
  tell_leadership(out.leadership);
  if (out.load && hooks_.send_load) hooks_.send_load(*out.load);
  if (std::exchange(was_loading_, loading()) && !was_loading_ && hooks_.on_loaded) hooks_.on_loaded();
}

void ServerDriver::tell_leadership(const std::optional<core::raft::LeadershipChanged>& changed) {
  if (changed) {
    leader_ = changed->leader;
    count_role(changed->role);
  }
  const bool led = std::exchange(led_, leads());
  if (!changed && led == led_) return;
  const bool had_leader = std::exchange(had_leader_, has_leader());
  if (had_leader_ && !had_leader && on_leader_) on_leader_();
  if (hooks_.on_leadership) hooks_.on_leadership();
}

void ServerDriver::count_role(core::raft::Role role) {
  if (std::exchange(role_, role) == role) return;
  if (role == core::raft::Role::leader) return meters().became_leader.add();
  raft_times_.forget();
  if (role == core::raft::Role::candidate) meters().became_candidate.add();
  if (role == core::raft::Role::follower) meters().became_follower.add();
}

void ServerDriver::carry_out(core::raft::Output& out) {
  for (const auto& envelope : out.send) hooks_.send(envelope);
  if (elected()) raft_times_.handed_out(out.save, loop_.now());
  if (!out.save.empty()) log_writer_.save(std::move(out.save));
  if (out.install) {
    LOG(log_, info, "installing a snapshot", {"index", out.install->last.index},
        {"term", out.install->last.term});
    state_.install(snapshots_.path_of(out.install->last));
  }
  if (!out.committed.empty()) raft_times_.committed(out.committed.back().id.index, loop_.now());
  if (!out.committed.empty()) state_.apply(std::move(out.committed));
  for (const auto& read : out.reads) std::visit([this](const auto& ask) { carry_out(ask); }, read);
  if (out.store) carry_out(std::move(*out.store));
}

void ServerDriver::carry_out(const core::raft::ReadLog& ask) {
  log_writer_.read(ask, [this, to = ask.to,
                         from = ask.from](core::Result<std::vector<core::raft::Entry>> entries) {
    feed(core::server::RaftInput{core::raft::LogRead{.to = to, .from = from, .entries = std::move(entries)}});
  });
}

void ServerDriver::carry_out(const core::raft::ReadSnapshot& ask) {
  snapshots_.read(ask, [this, ask](core::Result<core::raft::SnapshotPiece> piece) {
    feed(core::server::RaftInput{core::raft::SnapshotRead{
        .to = ask.to, .snapshot = ask.snapshot, .offset = ask.offset, .piece = std::move(piece)}});
  });
}

void ServerDriver::carry_out(core::raft::StoreSnapshot piece) {
  const auto id = piece.snapshot.last;
  snapshots_.store(std::move(piece), [this, id](core::Result<std::uint64_t> next) {
    core::raft::SnapshotStored stored{
        .snapshot = id, .next_offset = next.ok() ? *next : 0, .status = core::ok_status()};
    if (!next.ok()) stored.status = next.error();
    feed(core::server::RaftInput{std::move(stored)});
  });
}

void ServerDriver::answer(core::server::Reply& reply) {
  const auto it = waiting_.find(reply.ticket);
  if (it == waiting_.end()) return;
  auto waiting = std::move(it->second);
  waiting_.erase(it);
  waiting.took.add(loop_.now() - waiting.asked);
  waiting.done(std::move(reply.result));
}

}  // namespace agent::server
