// SPDX-License-Identifier: MPL-2.0
// The step function for a node's backups and restores. It keeps nothing on disk: after a restart of the
// agent, the ordered stage begins again.
//
// Guarantees: a snapshot is reported only if no writer ran during its last pass, or if its command ended with
// 0; tasks go on when the pass ends, fails, stalls, takes too long or is no longer ordered; files are
// switched only when the whole backup is on the node and no allocation has the volume; a dump is fed at most
// once, and only when the trash has the data that it overwrites.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "core/base/backoff.h"
#include "core/client/io.h"
#include "core/features/volumes/client/backups/io.h"

namespace core::client::backups {

// The task that runs the policy's commands. Errc::not_found: none is running; invalid: it is unclear which.
Result<User> command_task(const Users& users, const model::BackupPolicy& policy);

class BackupRunner {
 public:
  using Input = backups::Input;
  using Output = backups::Output;
  using Wake = backups::Wake;

  BackupRunner() = default;
  BackupRunner(const BackupRunner&) = delete;
  BackupRunner& operator=(const BackupRunner&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const {
    return earlier(earlier(waits_.next_deadline(), measures_.next_deadline()), limits_.next());
  }
  bool idle() const { return runs_.empty(); }

 private:
  struct Working {
    Step step = Step::probe;  // under way, or to be taken when the wait is over
  };
  struct Reporting {
    model::BackupReport report;
  };
  struct Resting {};  // before the stage is tried again, or while it is the leader's turn
  struct Run {
    OrderPtr order;
    std::variant<Resting, Working, Reporting> state = {};
    std::optional<std::string> password = {};  // the repository's password; kept from stage to stage
    std::size_t passwords_tried = 0;
    Repository repository = {};
    Snapshots snapshots = {};  // as last listed
    std::string parent = {};   // of the next pass
    model::VolumeBackup made = {};
    WallTime synced = {};
    bool holding = false, can_pause = true, disturbed = false, marked = false;
    bool fetches_later = false;                                       // in the stage `switching`
    bool touched = false;                                             // the volume may have been changed
    std::set<std::pair<TaskId, WallTime>> paused = {}, stopped = {};  // with their start
    std::string failure = {};                                         // to be reported after `discard`
    std::string kept = {};    // where the data is that the dump overwrites
    Progress progress = {};   // as last measured
    Instant progressed = {};  // when the last pass most recently made progress
    Backoff retry{5s, 5min};
  };

  // runner.cpp
  void on(const Listed& in);
  void on(const WriterStarted& in);
  void on(const Replied& in);
  void on(const Wake&) {}
  void on_measured(Run& run, const Result<Progress>& progress);
  void wake(const std::string& id);
  void ask(Run& run, Step step, Work work = {});
  void ask_later(Run& run, Step step, Duration delay);
  void report(Run& run, model::BackupReport report);
  void fail(Run& run, const std::string& error);
  void release(Run& run);

  // stages.cpp
  void begin_stage(Run& run);
  void open(Run& run);
  void on_open(Run& run);
  void on_step(Run& run, Step step, const Replied& reply);
  void on_step_failed(Run& run, Step step, const Error& error);
  void on_probed(Run& run, Repository repository);
  void on_listed(Run& run, Snapshots snapshots);
  void on_users(Run& run, const Users& users);
  void quiesce(Run& run, const Users& users);
  void feed_when_ready(Run& run, const Users& users);
  void hold(Run& run);
  void on_kept(Run& run, std::string path);
  void on_pass(Run& run, Step step, const Snapshots& made);
  void on_workplace(Run& run, Workplace workplace);
  void save_in_place(Run& run);
  void pass(Run& run, Step step, bool of_snapshot = false);

  Now now_ = {};
  Outbox<Request> outbox_;
  Waits<std::string, Request> waits_{outbox_};     // by run
  Waits<std::string, Request> measures_{outbox_};  // likewise, during a last pass
  Deadlines<std::string> limits_;                  // of a hold, or of the wait for a task
  std::map<std::string, Run> runs_;
  std::vector<std::string> released_;
};

}  // namespace core::client::backups
