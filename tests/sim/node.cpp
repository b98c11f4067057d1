// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/node.h"

#include <utility>

#include "core/server/worker.h"
#include "store/log/recovery.h"
#include "store/log/tidy.h"
#include "store/state/commit.h"
#include "store/state/image.h"
#include "store/state/reader.h"
#include "store/state/results.h"
#include "tests/sim/move_checkers.h"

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
  config.raft.tail_bytes = kTailBytes;
  config.raft.snapshot_chunk_bytes = 16 * 1024;
  if (options.append_bytes != 0) config.raft.append_bytes = options.append_bytes;
  config.workers = 2;
  config.evals_per_batch = 4;
  config.min_heartbeat_ttl = 5s;
  config.heartbeat_grace = 5s;
  config.failover_heartbeat_ttl = 15s;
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
  auto recovered = agent::server::recover(disk_, name_, kTailBytes, rng_, core::Logger{},
                                          {.segment_bytes = options_.segment_bytes});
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
  check_rows();
  world_.say(name_ + " starts at " + std::to_string(machine_->applied().index.value) + " of " +
             std::to_string(log_->last().index.value));
  server_ = std::make_unique<core::server::Server>(config_for(id_, options_, !machine_->cluster_id().empty()),
                                                   std::move(recovered->raft), machine_->view(), rng_.fork(),
                                                   core::Logger{});
  saving_.emplace();
  storing_ = std::make_unique<core::server::Storing>(machine_->view()->index());
  forwarding_ = std::make_unique<core::server::Forwarding>(rng_.fork());
  reading_ = std::make_unique<core::server::Reading>(rng_.fork());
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
  stored_waits_.clear();
  waiting_.clear();
  changes_.clear();
  forwarding_.reset();
  writes_.clear();
  reading_.reset();
  reads_.clear();
  leader_.reset();
  led_ = false;
  dying_ = paused_ = false;
  held_.clear();
  woken_at_.reset();
  power_cut_.reset();
  vote_cut_.reset();
  disk_fault_.reset();
  ++life_;  // events scheduled earlier are ignored
}

void Node::cut_power(test::Crash how) {
  world_.say(name_ + " loses its power");
  disk_.crash(how, rng_);
  die();
}

void Node::cut_power_at(std::uint64_t change, test::Crash how) {
  power_cut_ = PowerCut{disk_.operations() + change, how};
}

void Node::fail_disk(test::FaultyDisk::Operation::Kind kind, std::uint64_t skipped) {
  disk_fault_ = DiskFault{kind, skipped};
}

void Node::set_full(bool full) { disk_.set_capacity(full ? disk_.used() : UINT64_MAX); }

void Node::calm() {
  power_cut_.reset();
  vote_cut_.reset();
  disk_fault_.reset();
  set_full(false);
  resume();
}

void Node::resume() {
  if (!std::exchange(paused_, false)) return;
  std::vector<std::vector<std::function<void()>>> held;
  for (auto& [source, events] : std::exchange(held_, {})) held.push_back(std::move(events));
  rng_.shuffle(held);
  for (const auto& events : held)
    for (const auto& event : events)
      if (alive()) event();  // an earlier event may have killed the server
}

void Node::when_awake(std::function<void()> event, const std::string& source) {
  if (!paused_) return event();
  held_[source].push_back([this, life = life_, event = std::move(event)] {
    if (life == life_) event();
  });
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

std::optional<test::Crash> Node::power_goes(const test::FaultyDisk::Operation& operation) const {
  if (power_cut_ && operation.changes() && operation.number >= power_cut_->at_change) return power_cut_->how;
  const bool vote =
      operation.kind == test::FaultyDisk::Operation::Kind::sync && operation.path == name_ + "/hard_state";
  return vote ? vote_cut_ : std::nullopt;
}

std::optional<Error> Node::on_disk_call(const test::FaultyDisk::Operation& operation) {
  const Error gone{Errc::io, operation.path + ": the power is gone"};
  if (dying_) return gone;
  if (watcher_ && operation.changes()) watcher_(operation);
  if (const auto how = power_goes(operation)) {
    dying_ = true;
    world_.after(core::Duration(1), [this, life = life_, how = *how] {
      if (life == life_) cut_power(how);
    });
    return gone;
  }
  if (!disk_fault_ || operation.kind != disk_fault_->kind || disk_fault_->skipped-- > 0) return std::nullopt;
  disk_fault_.reset();
  disk_failed_ = true;
  world_.say(name_ + ": an operation fails on " + operation.path);
  return Error{Errc::io, operation.path + ": input/output error"};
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
  waiting_.emplace(ticket, std::move(done));
  core::server::Requested requested;
  requested.requests.push_back({.ticket = ticket, .command = std::move(command), .id = id});
  feed(std::move(requested));
}

void Node::receive(const core::raft::Received& message) {
  if (alive()) when_awake([this, message] { feed(core::server::RaftInput{message}); }, message.from.text);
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
            feed(core::server::run(*batch, {}, [] { return core::Duration{}; }));
          });
  for (auto& reply : out.replies)
    if (auto waiting = waiting_.extract(reply.ticket)) waiting.mapped()(std::move(reply.result));
  for (const auto& operation : out.operations)
    if (const auto* change = std::get_if<core::raft::PeerChangeDone>(&operation))
      if (auto asked = changes_.extract(change->ticket)) asked.mapped()(change->status);
  if (out.take_snapshot) later(options_.timings.apply, [this] { take_snapshot(); });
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

void Node::carry_out(const core::raft::DiskRead& read) {
  if (const auto* log = std::get_if<core::raft::ReadLog>(&read)) {
    feed(core::server::RaftInput{
        core::raft::LogRead{log->to, log->from, log_->read(log->from, log->last, log->bytes_max)}});
  } else {
    const auto& piece = std::get<core::raft::ReadSnapshot>(read);
    feed(core::server::RaftInput{
        core::raft::SnapshotRead{piece.to, piece.snapshot, piece.offset,
                                 snapshots_->read(piece.snapshot, piece.offset, piece.bytes_max)}});
  }
}

void Node::save() {
  for (auto step = saving_->next(clock()); !std::holds_alternative<core::server::Saving::Rest>(step);
       step = saving_->next(clock())) {
    later(options_.timings.sync, [this, step] {
      if (const auto* tidy = std::get_if<core::server::Saving::Tidy>(&step))
        tidy_log(*tidy);
      else
        write_log();
    });
  }
}

void Node::write_log() {
  const auto saved = log_->save(saving_->batch());
  if (!saved.ok()) {
    if (!saving_->failed(saved.error(), clock())) return give_up(saved.error());
    return wake();
  }
  const auto durable = saving_->saved(log_->wants_preparing());
  for (const auto& envelope : durable.then_send) send_(id_, envelope);
  save();
  feed(core::server::RaftInput{durable.saved});
}

void Node::tidy_log(const core::server::Saving::Tidy& step) {
  const auto tidied = store::log::tidy(*log_, step.drop_before);
  if (!tidied.ok()) return saving_->not_tidied();
  saving_->tidied(step, tidied->dropped_all, tidied->more);
  save();
}

void Node::store() {
  std::visit([this](const auto& step) { start(step); }, storing_->next(clock()));
}

void Node::start(const core::server::Storing::Apply& apply) {
  later(options_.timings.apply,
        [this, entries = apply.entries] { tell(store::state::advance(*machine_, entries)); });
}

void Node::tell(core::Result<core::server::Applied> applied) {
  if (!applied.ok()) return give_up(applied.error());
  storing_->applied(applied->view->index(), clock());
  for (const auto& entry : applied->entries) ledger_.on_applied(id_, entry, applied->changes);
  store();
  feed(std::move(*applied));
}

void Node::start(core::server::Storing::Install) {
  later(options_.timings.apply, [this] {
    const auto& kept = snapshots_->list();
    const auto found = std::find_if(kept.begin(), kept.end(),
                                    [&](const auto& one) { return one.meta.last == install_.last; });
    if (found == kept.end()) return give_up({Errc::not_found, "the snapshot to install is gone"});
    world_.say(name_ + " installs a snapshot at " + std::to_string(install_.last.index.value));
    auto installed = store::state::install(*machine_, found->path);
    if (!installed.ok() && storing_->failed(installed.error(), clock())) {
      tell_stored();
      return wake();
    }
    if (installed.ok()) storing_->installed(installed->view->index());
    tell(std::move(installed));
    tell_stored();
  });
}

// Entries are applied between this and the write, and between the write and its end.
void Node::start(core::server::Storing::Gather) {
  later(options_.timings.apply, [this] {
    const auto begun = machine_->begin_commit();
    if (!begun.ok()) return give_up(begun.error());
    storing_->gathered((*begun)->index());
    in(std::max(rng_.jitter(options_.timings.store), stalled_until_ - world_.now()), [this, commit = *begun] {
      commit->write();
      storing_->written(false, clock());
      store();
    });
    store();
  });
}

void Node::start(core::server::Storing::Finish) {
  const auto committed = machine_->end_commit();
  if (committed.ok())
    storing_->finished(clock());
  else if (!storing_->failed(committed.error(), clock()))
    return give_up(committed.error());
  store();
  tell_stored();
  wake();
}

void Node::when_stored(core::Index index, std::function<void(core::Status)> done) {
  if (auto has = storing_->has(index)) return done(std::move(*has));
  stored_waits_.emplace(index, std::move(done));
  store();
}

void Node::tell_stored() {
  while (!stored_waits_.empty() &&
         (storing_->refusal() || stored_waits_.begin()->first <= storing_->stored())) {
    const auto waited = stored_waits_.extract(stored_waits_.begin());
    waited.mapped()(storing_->refusal() ? core::Status(*storing_->refusal()) : core::ok_status());
  }
}

void Node::take_snapshot() {
  when_stored(server_->view()->index(), [this](const core::Status& stored) {
    if (!stored.ok()) return world_.say(name_ + " cannot make a snapshot: " + stored.error().detail);
    const auto made = snapshots_->create(
        [this](const std::string& path, const auto& between) -> core::Result<core::raft::SnapshotMeta> {
          TRY(auto reader, store::state::open_reader(name_ + "/state.db"));
          return store::state::write_image(reader, path, between);
        });
    if (!made.ok()) return world_.say(name_ + " cannot make a snapshot: " + made.error().detail);
    static_cast<void>(snapshots_->keep(
        store::snapshot::kSnapshotsKept));  // what cannot be deleted now is deleted next time
    world_.say(name_ + " made a snapshot at " + std::to_string(made->meta.last.index.value));
    feed(core::server::RaftInput{
        core::raft::SnapshotTaken{.snapshot = made->meta, .trailing = options_.trailing}});
  });
}

}  // namespace sim
