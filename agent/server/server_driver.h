// SPDX-License-Identifier: MPL-2.0
// Does the I/O for core/server: passes the output of each step to disk, network, state and workers, and their
// results to the next step. Callers wait here for their answers.
//
//   submit ─┐                        ┌─> LogWriter ──> Saved ─────┐
//   watch  ─┼─> core::server::step ──┼─> StateHost ──> Applied ───┼─> step ...
//   timer  ─┘                        ├─> SchedulerPool ─> Scheduled┘
//                                    └─> replies, woken watches
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "agent/server/metrics/meters.h"
#include "agent/server/metrics/raft_times.h"
#include "agent/server/repair/recovery.h"
#include "agent/server/scheduler_pool.h"
#include "agent/server/storage/log_writer.h"
#include "agent/server/storage/snapshot_host.h"
#include "agent/server/storage/state_host.h"
#include "agent/server/work_queue.h"
#include "core/server/cluster/peer_api.h"
#include "core/server/events/event_ring.h"
#include "core/server/forwarding.h"
#include "core/server/queries/query.h"
#include "core/server/server.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::server {

class ServerDriver {
 public:
  struct Options {
    core::server::Config server;
    std::uint64_t seed = 0;
    // The first configuration of a new cluster, only for a new directory. Empty: this server begins none.
    core::raft::Configuration bootstrap;
    // Log entries kept behind a snapshot, so that followers slightly behind do not need the snapshot.
    std::uint64_t trailing_entries = 10240;
    std::size_t events_kept = 100;  // writes kept for the event stream
    Meters meters = {};
  };
  struct Hooks {
    std::function<void(const core::raft::Envelope&)> send;  // to another server
    std::function<void(const core::Error&)> on_failed;      // this server cannot continue
    std::function<core::Status()> set_state_aside =
        {};                               // the state is damaged: the next start must rebuild it
    std::function<void()> on_leadership;  // another server leads than before, or none
    std::function<void(const core::raft::Configuration&)> on_configuration;  // a new one is in force
    std::function<void(const core::Error&)> on_log_damaged = {};             // called repeatedly
    std::function<void()> on_loaded = {};                                    // loading() has become false
    // Instead of set_state_aside and on_failed, if the damage is found while the state is loaded.
    std::function<void(const core::Error&)> on_unloadable = {};
    std::function<void(const core::server::LoadReported&)> send_load = {};  // to the leader
  };
  // Not net::uv::Done: an answer is large, and by value it would be moved at every call, for each heartbeat.
  using AnswerDone = std::move_only_function<void(core::Result<core::server::Answer>&&)>;
  using StatusDone = net::uv::Done<core::Unit>;

  // Starts from the result of restore(), and begins a new cluster if `options.bootstrap` is set.
  ServerDriver(net::uv::Loop& loop, Options options, Recovered recovered, Hooks hooks, core::Logger logger);
  ~ServerDriver();

  // Answered once the change is committed and applied, or refused. Errc::no_leader if this server does
  // not lead.
  void submit(core::server::Command&& command, core::RequestId id, AnswerDone done,
              core::model::Origin origin = {});
  // Answered when this server has applied every write that was acknowledged before the call.
  void barrier(AnswerDone done);
  // Whether view() is only an outline of the state (core/server/loading.h). Nothing may be answered from
  // that.
  bool loading() const { return server_.loading(); }
  // Answered when that is no longer so, or with an error after some seconds.
  void when_loaded(StatusDone done);
  // Calls `wake` once: at the next change of the key, or when `wait` has passed.
  core::server::Ticket watch(core::server::WatchKey key, core::Duration wait, std::function<void()> wake);
  void unwatch(core::server::Ticket ticket);
  // Calls `done`, maybe before this returns, once the database at state_path() holds all that view() shows.
  // Errc::no_space if the disk is too full for that, unavailable if another program has had the database
  // locked for long.
  void when_stored(StatusDone done) { state_.when_stored(server_.view()->index(), std::move(done)); }
  bool database_far_behind() const { return state_.far_behind(); }
  void receive(core::raft::Received message);
  void unreachable(const core::ServerId& peer);
  // Makes this the first entry of the log. Does nothing if the log has entries or there is a leader.
  void bootstrap(core::raft::Configuration configuration);
  // Answered once the change is committed or refused. Only the leader can make it.
  void change_peers(core::raft::PeerChange change, StatusDone done);
  // Hands leadership to `target`, or to the follower with the most up-to-date log.
  void transfer(std::optional<core::ServerId> target, StatusDone done);
  // Entries from `from` to `last`: as many as fit into `bytes_max`, but at least one. Errc::not_found if the
  // log lacks the first. Entries that are not committed may still be replaced.
  void read_log(core::Index from, core::Index last, std::size_t bytes_max,
                net::uv::Done<std::vector<core::raft::Entry>> done) {
    log_writer_.read({.to = {}, .from = from, .last = last, .bytes_max = bytes_max}, std::move(done));
  }
  // Reads a piece of a snapshot for a server that lost its own. Errc::not_found.
  void read_snapshot(const core::server::FetchSnapshot& ask, net::uv::Done<core::raft::Message> done) {
    snapshots_.lend(ask, std::move(done));
  }
  // Runs `work` on the thread that writes the log, between saves.
  template <class Work, class Done>
  void on_log_thread(Work work, Done done) {
    log_writer_.run(std::move(work), std::move(done));
  }
  // Makes a snapshot of what is applied. Does nothing while another one is being made.
  void take_snapshot();
  // `tell` is called each time has_leader() becomes true: barriers can succeed from then on.
  void on_leader(std::function<void()> tell) { on_leader_ = std::move(tell); }
  // `tell` is called before and after the database is written. Readers must end their transactions then:
  // SQLite can only restart its write-ahead log from the beginning while no reader uses it.
  void on_write(std::function<void()> tell) { on_write_ = std::move(tell); }
  // The newest writes. `tell` is called when there are more.
  core::server::EventRing& events() { return events_; }
  void on_events(std::function<void()> tell) { on_events_ = std::move(tell); }
  // `tell` is called with each applied batch, while view() is still the state before it.
  void on_applied(std::function<void(const core::server::Applied&)> tell) { on_applied_ = std::move(tell); }
  // The same, for the streams of the cluster network's peers.
  void on_peer_changes(std::function<void(const core::server::Applied&)> tell) {
    on_peer_changes_ = std::move(tell);
  }
  // `carry_out` does the I/O for the requests of this type that a feature's step function makes, and answers
  // with tell_feature().
  template <class Request>
  void on_feature_request(std::function<void(Request&)> carry_out) {
    on_feature_requests_.emplace_back([carry_out = std::move(carry_out)](std::any& request) {
      if (auto* own = std::any_cast<Request>(&request)) carry_out(*own);
    });
  }
  void tell_feature(std::any input) { feed(core::server::FeatureInput{std::move(input)}); }
  // Ends this server. The next start rebuilds the damaged state.
  void state_damaged(const core::Error& error);

  // See core::server::SchedulersMissing.
  void schedulers_missing(std::set<std::string> types) {
    feed(core::server::SchedulersMissing{std::move(types)});
  }
  void servers_failed(core::server::ServersFailed failed) { feed(std::move(failed)); }
  void server_dismissed(core::ServerId id) { feed(core::server::ServerDismissed{std::move(id)}); }
  void certificate_read(core::server::CertificateRead own) { feed(std::move(own)); }
  void server_announced(core::server::ServerAnnounced server) { feed(std::move(server)); }
  void load_reported(core::server::LoadReported load) { feed(std::move(load)); }
  // All work for users and nodes waits here, except heartbeats.
  WorkQueue& work() { return work_; }
  // Workers that may schedule while this server leads, and whether one does now.
  std::uint32_t scheduler_workers() const { return options_.server.workers; }
  void set_scheduler_workers(std::uint32_t workers) {
    options_.server.workers = workers;
    feed(core::server::WorkersChanged{workers});
  }
  bool schedules(std::uint32_t worker) const { return schedulers_.busy(worker); }
  bool leads() const { return server_.leads(); }
  const core::ServerId& self() const { return options_.server.raft.self; }
  const std::shared_ptr<const core::model::StateView>& view() const { return server_.view(); }
  const core::model::SchedulerConfig& scheduler_config() const { return server_.scheduler_config(); }
  const core::server::ServerLevels& levels() const { return server_.levels(); }
  const core::ByType& features() const { return server_.features(); }
  core::raft::StatusReport status() const { return server_.status(); }
  const std::optional<core::ServerId>& leader() const { return leader_; }
  // There is a leader that can serve requests: this server, after taking over, or another one.
  bool has_leader() const { return leads() || (leader_ && !elected()); }
  // Elected, but has not yet applied all that earlier leaders committed.
  bool about_to_lead() const { return elected() && !leads(); }
  const core::raft::Configuration& configuration() const { return configuration_; }
  // This is the only voter, so no other server could lead.
  bool alone() const { return configuration_.voters() == 1 && configuration_.is_voter(self()); }
  core::server::Leadership leadership() const {
    return {.leader = leader_ ? &*leader_ : nullptr,
            .leads = leads(),
            .about_to_lead = about_to_lead(),
            .alone = alone(),
            .applying = server_.applying(),
            .takes_heartbeats = server_.takes_heartbeats()};
  }
  core::server::ClusterStatus cluster() const;
  const std::string& cluster_id() const { return state_.cluster_id(); }
  core::server::Server::DutyCounts counts() const { return server_.counts(); }
  const std::string& state_path() const { return state_path_; }
  const Meters& meters() const { return options_.meters; }

 private:
  void feed(core::server::Input input);
  void carry_out(core::server::Output& out);
  void carry_out(core::raft::Output& out);
  void carry_out(const core::raft::ReadLog& ask);
  void carry_out(const core::raft::ReadSnapshot& ask);
  void carry_out(core::raft::StoreSnapshot piece);
  void answer(core::server::Reply& reply);
  void flush_requests();
  void on_load(core::server::Load load);
  void finish(const core::raft::Outcome& operation);
  void snapshot_taken(core::Result<store::snapshot::Snapshot> snapshot);
  // The log and the state wait for disk space independently. `whose`: log_full_ or state_full_.
  void on_full(std::optional<core::Error>& whose, std::optional<core::Error> reason);
  void on_locked(std::optional<core::Error> reason);
  bool elected() const { return leader_ == options_.server.raft.self; }
  void count_role(core::raft::Role role);
  void tell_leadership(const std::optional<core::raft::LeadershipChanged>& changed);
  void arm();

  net::uv::Loop& loop_;
  Options options_;
  Hooks hooks_;
  core::Logger log_;
  std::unique_ptr<store::Lock> lock_;
  std::string state_path_;
  core::server::Server server_;
  core::raft::Configuration configuration_;  // in force
  std::unordered_map<core::server::Ticket, StatusDone>
      operations_;  // changes of peers and transfers under way
  // Begins at a random number: the leader's answer to a read of the previous process may still arrive.
  core::server::Ticket next_ticket_ = 1 + (core::Rng(options_.seed).next() >> 16);
  struct Waiting {
    AnswerDone done;
    core::metrics::Sample took;
    core::Instant asked;
  };
  std::unordered_map<core::server::Ticket, Waiting> waiting_;
  std::unordered_map<core::server::Ticket, std::function<void()>> watching_;
  std::vector<core::server::Request> requests_;  // submitted in this turn of the loop
  std::deque<core::server::Input> inputs_;
  bool stepping_ = false;
  bool snapshot_under_way_ = false;
  bool state_damaged_ = false;
  bool was_loading_ = server_.loading();  // before the current step
  std::optional<core::ServerId> leader_;
  core::raft::Role role_ = core::raft::Role::follower;
  bool led_ = false, had_leader_ = false;  // before the current step
  std::function<void()> on_leader_, on_write_, on_events_;
  std::function<void(const core::server::Applied&)> on_applied_, on_peer_changes_;
  std::vector<std::function<void(std::any&)>> on_feature_requests_;
  core::server::EventRing events_;
  RaftTimes raft_times_;
  std::optional<core::Error> log_full_, state_full_;
  std::uint64_t snapshot_bytes_;  // of the newest

  LogWriter log_writer_;
  StateHost state_;
  SchedulerPool schedulers_;
  SnapshotHost snapshots_;
  net::uv::Timer timer_, snapshot_retry_;
  net::uv::Deferred flush_;
  WorkQueue work_;
};

}  // namespace agent::server
