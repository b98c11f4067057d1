// SPDX-License-Identifier: MPL-2.0
// One server and its disk. Does the same as agent/server, but with simulated events instead of libuv: saving,
// applying, scheduling and making snapshots each take some time, and a crash interrupts them. All files,
// including SQLite's, are on one FaultyDisk.
#pragma once

#include <any>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/server/repair/recovery.h"
#include "agent/server/repair/repair.h"
#include "core/server/forwarding.h"
#include "core/server/queries/reading.h"
#include "core/server/saving.h"
#include "core/server/server.h"
#include "core/server/storing.h"
#include "tests/sim/checks/ledger.h"
#include "tests/sim/options.h"
#include "tests/sim/server/sqlite_mount.h"
#include "tests/sim/world.h"
#include "tests/support/faulty_disk.h"

namespace sim {

// Small, so that a restarted server reads most of its log from disk.
inline constexpr std::size_t kTailBytes = 64 * 1024;
inline constexpr core::Duration kHeartbeatGrace = std::chrono::seconds(5);

class Processor;

class Node {
 public:
  using Send = std::function<void(const core::ServerId& from, const core::raft::Envelope& envelope)>;
  using AnswerDone = std::function<void(core::Result<core::server::Answer>)>;
  // Sends a write to the server that leads; `done` is not called if it or the answer is lost on the way.
  using PassOn = std::function<void(const core::ServerId& from, const core::ServerId& to,
                                    core::server::Command command, core::RequestId id, AnswerDone done)>;

  Node(World& world, Ledger& ledger, std::string name, const Options& options, Send send, PassOn pass_on);
  ~Node();

  // Recovers from the disk. Fails if the server refuses to start, or if the power fails meanwhile. If its log
  // was damaged by rot(), repairing() is true afterwards.
  core::Status start();
  // Called when the process has ended because it found its state database damaged while it loaded it.
  std::function<void(Node&)> start_again;
  // Flips a bit in the log (in a committed entry), in a snapshot, or in the state database (in the file
  // header or in a row). The next start must detect the damage. Does nothing if there is no suitable place.
  // REQUIRES: the server is down.
  void rot();
  // The newest committed entry that this server has reported; all entries up to it are on its disk.
  core::Index committed_up_to() const { return committed_up_to_; }
  bool rotten() const { return rotten_; }
  // The server runs only to get lost data back from the others.
  bool repairing() const { return repair_ != nullptr && !dying_; }
  // Asks each of the others once. Returns true if nothing is missing any more, and the start can be tried
  // again.
  bool repair(const std::vector<std::unique_ptr<Node>>& others);
  // Ends the process, so that the server can be started normally.
  void leave_repair();
  // Begins a cluster, if the server's log was empty when it started.
  void bootstrap(const core::raft::Configuration& cluster);
  // Power fails now, or at the n-th change on disk from now, even if the server is just starting.
  void cut_power(test::Crash how);
  void cut_power_at(std::uint64_t change, test::Crash how);
  // Power fails just before the server's next term or vote is synced.
  void cut_power_at_vote(test::Crash how) { vote_cut_ = how; }
  // The disk's next call of this kind fails once, after `skipped` successful ones.
  void fail_disk(test::FaultyDisk::Operation::Kind kind, std::uint64_t skipped);
  // Whether a disk call has failed since the last start: the server may then wrongly report corrupt files.
  bool disk_failed() const { return disk_failed_; }
  void set_full(bool full);
  // Writes to the state database that begin within this time do not end before it is over.
  void stall_database(core::Duration length) { stalled_until_ = world_.now() + length; }
  void set_clock(core::Duration ahead) { clock_ahead_ = ahead; }
  core::WallTime wall() const { return world_.wall() + clock_ahead_; }
  // `on_change` is called before each change on disk.
  using OnChange = std::function<void(const test::FaultyDisk::Operation&)>;
  void on_change(OnChange watcher) { watcher_ = std::move(watcher); }
  // Suspends the process, as SIGSTOP does. Messages that arrive meanwhile are queued. After resume() the
  // queues of different senders are processed in random order, and timers run before or after them.
  void pause() { paused_ = paused_ || alive(); }
  void resume();
  // From now on its work takes time. REQUIRES: the server does not end any more.
  void run_on(Processor& processor) { processor_ = &processor; }
  // No more faults will occur on this server.
  void calm();

  bool alive() const { return server_ != nullptr && !dying_; }
  bool paused() const { return paused_; }
  // The process exists, even if it is about to end.
  bool server_up() const { return server_ != nullptr || repair_ != nullptr || dying_; }
  // Empty until the first start.
  const core::ServerId& id() const { return id_; }
  // Also the name of the directory with its files, on its own disk.
  const std::string& name() const { return name_; }

  // A user's or client's write, for whichever server leads. `done` is not called if this server is down or
  // stops before it answers.
  void submit(core::server::Command command, AnswerDone done);
  // The same from another server, which believes that this one leads.
  void take_over(const core::ServerId& from, core::server::Command command, core::RequestId id,
                 AnswerDone done);
  // `level`: the one that the sender announces.
  void receive(const core::raft::Received& message, core::FeatureLevel level);
  // The feature level that this server announces to the others.
  core::FeatureLevel level() const { return level_; }
  void set_level(core::FeatureLevel level) { level_ = level; }
  // Calls `woken` once: at the next change, or after `wait`. It must not call into this server.
  void watch(core::server::WatchKey key, core::Duration wait, std::function<void()> woken);
  // Answers when this server has applied all that was committed before. `done` as `woken`.
  void barrier(AnswerDone done);
  // `follower` is called with each batch that this server has applied.
  void follow(std::function<void(const core::server::Applied&)> follower) {
    followers_.push_back(std::move(follower));
  }
  // Each start takes the schedule, and feeds the inputs.
  core::server::SnapshotSchedule backup_schedule;
  std::vector<core::server::FeatureInput> start_inputs;
  // `handler` gets each request of this type that a feature makes for I/O. It must not call into this server.
  template <class Request>
  void on_request(std::function<void(Node&, const Request&)> handler) {
    request_handlers_.push_back([this, handler = std::move(handler)](const std::any& any) {
      if (const auto* request = std::any_cast<Request>(&any)) handler(*this, *request);
    });
  }
  // An input that the agent makes of what it knows itself, for example from gossip.
  void inform(core::server::Input input) { feed(std::move(input)); }
  // What a query found in the database: the newest entry that it includes, and the answer's index.
  struct Found {
    core::Index state, answer;
  };
  using ReadDone = std::function<void(core::Result<Found>)>;
  // `done` as for submit().
  void ask(core::server::Query query, ReadDone done);
  // What the database would answer now.
  core::Result<Found> look(const core::server::Query& query);
  // An operator's request to Raft: a membership change or a leadership transfer.
  void operate(core::raft::Input input);
  // A change that this server asks of itself. `done` as for submit().
  using ChangeDone = std::function<void(const core::Status&)>;
  void change_peers(core::raft::PeerChange change, ChangeDone done);
  // The database of a snapshot of what this server has stored.
  core::Result<core::Bytes> save_backup();
  // Runs `event` now, or after resume() if paused. Events with the same `source` keep their order.
  void when_awake(std::function<void()> event, const std::string& source = {});
  const core::server::Server& server() const { return *server_; }
  store::state::StateMachine& machine() { return *machine_; }
  // Whether the database holds all that was applied. REQUIRES: alive().
  bool stored_all() const { return storing_->stored() == machine_->view()->index(); }
  const test::FaultyDisk& disk() const { return disk_; }
  // Increases with every start and end.
  std::uint64_t life() const { return life_; }
  // The server's own clock, and how much too fast it runs.
  core::Instant clock() const;
  std::int64_t drift_per_mille() const { return drift_per_mille_; }

 private:
  // The path of a random file below this directory with this ending; empty if there is none.
  std::string any_file(const std::string& directory, std::string_view ending);
  bool rot_snapshot();
  bool rot_state();
  bool rot_row(const std::string& path, core::Rng& rng);
  // The content of the state database as a start would find it; no value if it cannot be read.
  struct StoredState {
    core::raft::EntryId applied;
    core::Digest digest;
    std::vector<std::uint64_t> pages;  // offsets of the pages that contain rows
  };
  std::optional<StoredState> stored_state() const;
  // Fails the run if the server has just started with a damaged row.
  void check_rows();
  core::Result<core::raft::Message> lend(const agent::server::LossQuestion& question);
  bool repair(Node& other);
  std::optional<core::Error> on_disk_call(const test::FaultyDisk::Operation& operation);
  std::optional<test::Crash> power_goes(const test::FaultyDisk::Operation& operation) const;
  void die();
  // Ends the process, as the agent does when its disk fails.
  void give_up(const core::Error& error);

  // The source name for requests of users and operators.
  static constexpr const char* kClients = "clients";
  // A write that is not answered yet.
  struct Write {
    core::server::Command command;
    AnswerDone done;
    core::RequestId id;
    bool passed_on = false;               // by another server
    std::uint64_t attempts = 0;           // only the last one's answer counts
    std::optional<core::ServerId> asked;  // the server that is to answer it
  };
  core::server::Leadership leadership() const;
  void admit(const Write& write);
  void take(Write write);
  void act(core::server::Ticket ticket, core::server::Forwarding::Move move);
  void act_on_due();
  void settle(core::server::Ticket ticket, std::uint64_t attempt, core::Result<core::server::Answer> answer);
  void tell(const Write& write, core::Result<core::server::Answer> answer);
  void look_at_leadership(const std::optional<core::raft::LeadershipChanged>& changed);
  void lose_answers(const core::ServerId& of);

  // A query that is not answered yet.
  struct Read {
    core::server::Query query;
    ReadDone done;
    Found found;  // by the last read
  };
  void act(core::server::Ticket ticket, core::server::Reading::Move move);
  void confirm(core::server::Ticket ticket);
  void read_state(core::server::Ticket ticket, std::optional<core::Instant> watch_until);
  void end_read(core::server::Ticket ticket, core::Result<Found> found);
  void end_query(core::server::Ticket ticket, core::Result<Found> found);
  void wake_queries(const std::vector<core::server::Ticket>& woken);

  void feed(core::server::Input input);
  void carry_out(core::server::Command command, core::RequestId id, AnswerDone done);
  void carry_out(core::server::Output& out);
  void carry_out(core::raft::Output& out);
  void carry_out(const core::raft::DiskRead& read);
  // What core/server/saving decides, as agent/server/storage/log_writer does it.
  void save();
  void write_log();
  void tidy_log(const core::server::Saving::Tidy& step);
  // What core/server/storing decides, as agent/server/storage/state_host does it.
  void store();
  void start(core::server::Storing::Load);
  void start(const core::server::Storing::Apply& apply);
  void start(core::server::Storing::Install);
  void start(core::server::Storing::Gather);
  void start(core::server::Storing::Finish);
  void start(core::server::Storing::Rest) {}
  void tell(core::Result<core::server::Applied> applied);
  // As agent/server/storage/state_host's.
  void when_stored(core::Index index, std::function<void(core::Status)> done);
  void tell_stored();
  void take_snapshot();
  // loading.cpp
  bool draw_slow_load();
  void end_load();
  void rebuild_state(const core::Error& damage);
  void when_loaded(AnswerDone done);
  AnswerDone checking_early(const core::server::Command& command, AnswerDone done);
  void check_early_answers(const core::server::Applied& applied);
  void wake();
  // Runs `event` after this time, unless the server has stopped meanwhile.
  void in(core::Duration delay, std::function<void()> event);
  // The same after a random time below `limit`.
  void later(core::Duration limit, std::function<void()> event) { in(rng_.jitter(limit), std::move(event)); }

  World& world_;
  Ledger& ledger_;
  std::string name_;
  Options options_;
  Send send_;
  PassOn pass_on_;
  core::Rng rng_;
  test::FaultyDisk disk_;
  core::ServerId id_;
  std::uint64_t life_ = 0;
  core::FeatureLevel level_ = core::kOwnLevel;
  std::vector<std::function<void(const core::server::Applied&)>> followers_;
  std::vector<std::function<void(const std::any&)>> request_handlers_;

  // Faults.
  struct PowerCut {
    std::uint64_t at_change;
    test::Crash how;
  };
  struct DiskFault {
    test::FaultyDisk::Operation::Kind kind;
    std::uint64_t skipped;
  };
  std::optional<PowerCut> power_cut_;
  std::optional<test::Crash> vote_cut_;
  std::optional<DiskFault> disk_fault_;
  bool disk_failed_ = false;
  bool dying_ = false;
  core::Duration clock_ahead_{};
  std::int64_t drift_per_mille_ = 0;
  bool paused_ = false;
  bool calm_ = false;
  Processor* processor_ = nullptr;
  core::Instant stalled_until_{};
  std::map<std::string, std::vector<std::function<void()>>> held_;  // by source, until resume()
  OnChange watcher_;
  bool rotten_ = false;
  std::optional<StoredState> before_rot_;  // before a row was damaged; reset by the next successful start
  core::Index committed_up_to_;            // newest that this server has reported

  // Memory of the process, lost when it ends.
  std::unique_ptr<SqliteMount> mount_;
  std::unique_ptr<agent::server::Repair> repair_;
  std::unique_ptr<store::Lock> lock_;
  std::unique_ptr<store::log::RaftLog> log_;
  std::unique_ptr<store::snapshot::Snapshots> snapshots_;
  std::unique_ptr<store::state::StateMachine> machine_;
  std::unique_ptr<core::server::Server> server_;
  bool fresh_ = false;
  bool load_begun_ = false;
  // The last answer to a heartbeat that was given before this server led.
  struct EarlyAnswer {
    core::Term term;
    core::Instant until;
  };
  std::map<core::NodeId, EarlyAnswer> answered_early_;
  std::optional<core::server::Saving> saving_;
  std::unique_ptr<core::server::Storing> storing_;
  core::raft::SnapshotMeta install_;  // the newest to replace the state
  std::multimap<core::Index, std::function<void(core::Status)>> stored_waits_;  // until the database has it
  core::server::Ticket next_ticket_ = 1;
  std::map<core::server::Ticket, AnswerDone> waiting_;
  std::map<core::server::Ticket, ChangeDone> changes_;  // of the configuration, under way
  std::unique_ptr<core::server::Forwarding> forwarding_;
  std::map<core::server::Ticket, Write> writes_;
  std::unique_ptr<core::server::Reading> reading_;
  std::map<core::server::Ticket, Read> reads_;
  std::map<core::server::Ticket, std::function<void()>> watches_;
  std::unique_ptr<store::Connection> reader_;
  std::optional<core::ServerId> leader_;
  bool led_ = false;  // before the current step
  std::map<core::ServerId, core::FeatureLevel> announced_;
  std::optional<core::Instant> woken_at_;
};

}  // namespace sim
