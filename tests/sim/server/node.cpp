// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/server/node.h"

#include <utility>

#include "core/server/worker.h"
#include "store/log/recovery.h"
#include "tests/sim/checks/job_checkers.h"
#include "tests/sim/checks/move_checkers.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::Errc;
using core::Error;

core::server::Config config_for(const core::ServerId& id, const Options& options, bool created) {
  core::server::Config config;
  config.raft.self = id;
  config.raft.election_timeout = options.election_timeout();
  config.raft.heartbeat_interval = options.heartbeat_interval();
  config.raft.news_wait = options.election / 200;
  config.pulse = 2 * options.heartbeat_interval();
  config.raft.tail_bytes = kTailBytes;
  config.raft.snapshot_chunk_bytes = 16 * 1024;
  if (options.append_bytes != 0) config.raft.append_bytes = options.append_bytes;
  config.workers = 2;
  config.evals_per_batch = 4;
  config.min_heartbeat_ttl = 5s;
  config.heartbeat_grace = kHeartbeatGrace;
  config.failover_heartbeat_ttl = config.restore_heartbeat_ttl = 15s;

  config.snapshot_every = options.snapshot_every;
  config.cluster_created = created;
  config.scheduler.preemption = {.system = true, .sysbatch = true, .batch = true, .service = true};
  if (options.spread) config.scheduler.algorithm = "spread";
  config.rebalance = {.interval = options.rebalance, .moves_max = kMovesMax};
  config.raft.lease_reads = options.lease_reads;
  return config;
}

}  // namespace

Node::Node(World& world, Ledger& ledger, std::string name, const Options& options, Send send, PassOn pass_on)
    : world_(world),
      ledger_(ledger),
      name_(std::move(name)),
      options_(options),
      send_(std::move(send)),
      pass_on_(std::move(pass_on)),
      rng_(world.rng().fork()) {
  if (options_.drift_per_mille != 0)
    drift_per_mille_ = rng_.between(-options_.drift_per_mille, options_.drift_per_mille);
  disk_.set_hook([this](const auto& operation) { return on_disk_call(operation); });
}

Node::~Node() {
  disk_.end_process();
  die();
}

// ---- start and end -------------------------------------------------------------------------------

core::Status Node::start() {
  ASSERT(!server_);
  ++life_;
  disk_failed_ = false;
  mount_ = std::make_unique<SqliteMount>(name_, disk_);
  auto recovered = agent::server::recover(
      disk_, name_, kTailBytes, rng_, core::Logger{}, {.segment_bytes = options_.segment_bytes},
      draw_slow_load() ? agent::server::StateRead::outline : agent::server::StateRead::whole);
  if (!recovered.ok()) {
    auto error = std::move(recovered).error();
    if (!dying_ && rotten_ && error.code == Errc::corrupt) {
      repair_ = std::make_unique<agent::server::Repair>(disk_, name_);
      return error;
    }
    if (!dying_) disk_.end_process();
    if (!dying_) die();
    return error;
  }
  if (id_ != recovered->id && !id_.empty()) world_.fail(name_ + " forgot its id");
  id_ = recovered->id;
  rotten_ = false;
  fresh_ = recovered->fresh;
  lock_ = std::move(recovered->lock);
  log_ = std::move(recovered->log);
  machine_ = std::move(recovered->machine);
  snapshots_ = std::move(recovered->snapshots);
  ledger_.on_saved(id_, log_->last());
  if (machine_->loaded()) check_rows();
  world_.say(name_ + " starts at " + std::to_string(machine_->applied().index.value) + " of " +
             std::to_string(log_->last().index.value));
  auto config = config_for(id_, options_, !machine_->cluster_id().empty());
  config.backups = backup_schedule;
  config.outline = !machine_->loaded();
  server_ = std::make_unique<core::server::Server>(std::move(config), std::move(recovered->raft),
                                                   machine_->view(), rng_.fork(), core::Logger{});
  saving_.emplace();
  storing_ = std::make_unique<core::server::Storing>(machine_->view()->index(), !machine_->loaded());
  forwarding_ = std::make_unique<core::server::Forwarding>(rng_.fork());
  reading_ = std::make_unique<core::server::Reading>(rng_.fork());
  for (const auto& input : start_inputs) feed(input);
  store();
  wake();
  return core::ok_status();
}

void Node::bootstrap(const core::raft::Configuration& cluster) {
  if (alive() && fresh_) feed(core::server::RaftInput{core::raft::BootstrapAsked{cluster}});
}

// The caller has ended the process or the power on the simulated disk before. So the destructors, which close
// files, cannot change anything on it.
void Node::die() {
  server_.reset();
  reader_.reset();
  machine_.reset();
  snapshots_.reset();
  log_.reset();
  lock_.reset();
  repair_.reset();
  mount_.reset();
  saving_.reset();
  storing_.reset();
  load_begun_ = false;
  answered_early_.clear();
  stored_waits_.clear();
  waiting_.clear();
  changes_.clear();
  forwarding_.reset();
  writes_.clear();
  reading_.reset();
  reads_.clear();
  watches_.clear();
  leader_.reset();
  announced_.clear();
  led_ = false;
  dying_ = paused_ = false;
  held_.clear();
  woken_at_.reset();
  power_cut_.reset();
  vote_cut_.reset();
  disk_fault_.reset();
  ++life_;  // events scheduled earlier are ignored
}

void Node::give_up(const Error& error) {
  if (dying_) return;
  world_.say(name_ + " ends: " + error.detail);
  if (error.code != Errc::io && error.code != Errc::no_space)
    return world_.fail(name_ + " ends: " + error.detail);
  dying_ = true;
  world_.after(core::Duration(1), [this, life = life_] {
    if (life != life_) return;
    disk_.end_process();
    die();
  });
}

void Node::in(core::Duration delay, std::function<void()> event) {
  world_.after(delay, [this, life = life_, event = std::move(event)] {
    if (life == life_ && alive()) when_awake(event);
  });
}

core::Instant Node::clock() const {
  const auto now = world_.now().time_since_epoch();
  return core::Instant{now * (1000 + drift_per_mille_) / 1000};
}

// ---- in ------------------------------------------------------------------------------------------

void Node::carry_out(core::server::Command command, core::RequestId id, AnswerDone done) {
  const auto ticket = next_ticket_++;
  waiting_.emplace(ticket, checking_early(command, std::move(done)));
  core::server::Requested requested;
  requested.requests.push_back({.ticket = ticket, .command = std::move(command), .id = id});
  feed(std::move(requested));
}

void Node::receive(const core::raft::Received& message, core::FeatureLevel level) {
  if (!alive()) return;
  when_awake(
      [this, message, level] {
        // Agents greet each other when a connection is made.
        if (std::exchange(announced_[message.from], level) != level)
          feed(core::server::ServerAnnounced{message.from, "", level});
        feed(core::server::RaftInput{message});
      },
      message.from.text);
}

void Node::operate(core::raft::Input input) {
  if (!alive()) return;
  when_awake(
      [this, input = std::move(input)] {
        if (const auto* lost = std::get_if<core::raft::PeerUnreachable>(&input)) lose_answers(lost->id);
        feed(core::server::RaftInput{input});
      },
      kClients);
}

void Node::change_peers(core::raft::PeerChange change, ChangeDone done) {
  const auto ticket = next_ticket_++;
  changes_.emplace(ticket, std::move(done));
  feed(core::server::RaftInput{core::raft::PeerChangeAsked{std::move(change), ticket}});
}

void Node::feed(core::server::Input input) {
  auto out = server_->step(std::move(input), clock(), wall());
  carry_out(out);
  wake();
}

void Node::wake() {
  auto deadline = core::earlier(server_->next_deadline(), forwarding_->next_wake());
  deadline = core::earlier(deadline, core::earlier(storing_->next_wake(), reading_->next_wake()));
  deadline = core::earlier(deadline, saving_->next_wake());
  if (!deadline || (woken_at_ && *woken_at_ <= *deadline && *woken_at_ > clock())) return;
  woken_at_ = std::max(*deadline, clock() + core::Duration(1));
  // In virtual time, which passes differently from the server's own clock. Waking up slightly too early does
  // no harm, because the server then asks for another wake-up.
  const auto wait = (*woken_at_ - clock()) / (1000 + drift_per_mille_) * 1000 + core::Duration(1000);
  world_.after(wait, [this, life = life_, at = *woken_at_] {
    if (life != life_ || !alive() || woken_at_ != at) return;
    woken_at_.reset();
    when_awake([this] {
      act_on_due();
      save();
      store();
      feed(core::server::Woke{});
    });
  });
}

// ---- out -----------------------------------------------------------------------------------------

void Node::carry_out(core::server::Output& out) {
  for (auto& raft : out.raft) carry_out(raft);
  if (out.diverged) world_.fail(name_ + " diverged");
  if (out.leadership && out.leadership->role == core::raft::Role::leader) {
    world_.say(name_ + " leads in term " + std::to_string(out.leadership->term.value));
    ledger_.on_leader(id_, out.leadership->term);
  }
  if (out.leadership && !out.leadership->leader) ledger_.on_leader_lost(id_);
  for (auto& batch : out.schedule)
    later(options_.timings.schedule,
          [this, batch = std::make_shared<core::server::ScheduleBatch>(std::move(batch))] {
            auto scheduled = core::server::run(*batch, {}, [] { return core::Duration{}; });
            for (const auto& result : scheduled.results)
              if (auto breach = check_plan(result.plan, *batch->view); !breach.empty())
                world_.fail(std::move(breach));
            feed(std::move(scheduled));
          });
  for (auto& reply : out.replies)
    if (auto waiting = waiting_.extract(reply.ticket)) waiting.mapped()(std::move(reply.result));
  for (const auto& operation : out.operations)
    if (const auto* change = std::get_if<core::raft::PeerChangeDone>(&operation))
      if (auto asked = changes_.extract(change->ticket)) asked.mapped()(change->status);
  if (out.take_snapshot) later(options_.timings.apply, [this] { take_snapshot(); });
  for (const auto& handler : request_handlers_)
    for (const auto& request : out.features) handler(request);
  wake_queries(out.woken);
  look_at_leadership(out.leadership);
}

void Node::carry_out(core::raft::Output& out) {
  for (const auto& envelope : out.send) send_(id_, envelope);
  if (!out.save.empty()) {
    saving_->add(std::move(out.save));
    save();
  }
  if (out.install) {
    install_ = std::move(*out.install);
    storing_->install();
  }
  if (!out.committed.empty()) {
    ledger_.on_committed(id_, out.committed);
    committed_up_to_ = std::max(committed_up_to_, out.committed.back().id.index);
    storing_->add(std::move(out.committed));
  }
  store();
  for (const auto& read : out.reads) later(options_.timings.sync, [this, read] { carry_out(read); });
  if (out.store)
    later(options_.timings.sync, [this, piece = *out.store] {
      core::raft::SnapshotStored stored{
          .snapshot = piece.snapshot.last, .next_offset = 0, .status = core::ok_status()};
      const auto next = snapshots_->store(piece);
      if (next.ok())
        stored.next_offset = *next;
      else
        stored.status = next.error();
      feed(core::server::RaftInput{std::move(stored)});
    });
}

}  // namespace sim
