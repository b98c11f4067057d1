// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of BackupRunner. Requests are calls (core/base/calls.h).
#pragma once

#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/records.h"
#include "core/features/volumes/client/copies.h"
#include "core/features/volumes/model/backups.h"

namespace core::client::backups {

using OrderPtr = std::shared_ptr<const model::BackupOrder>;
using Orders = std::vector<model::BackupOrder>;
using Snapshots = std::vector<model::VolumeBackup>;

struct Repository {
  bool exists = false;
  std::string sealed_password = {};
  std::optional<model::RepositoryOwner> owner = {};  // release 0.4 has written none
};

// A task that mounts the volume, in an allocation that has not ended.
struct User {
  enum class Checks { none, passing, failing };
  TaskId task;
  bool writes = true;
  bool main = true;  // it has no `lifecycle` block
  bool running = false, frozen = false;
  WallTime started = {};
  Checks checks = Checks::none;
};
using Users = std::vector<User>;

// The directory into which a restore fetches.
struct Workplace {
  enum class State {
    empty,
    fetched,  // it has the whole backup
    used      // the switch or the feeding has begun
  };
  State state = State::empty;
  bool in_volume = false;  // it is inside the volume, so the fetch waits until no task uses the volume
};

using volumes::Switched;

// The steps of a stage. Each comment begins with the type of the step's response, unless that is Unit.
enum class Step {
  confirm,     // volumes::Copies::confirm()
  probe,       // Repository. Refuses a place that the node does not allow.
  list,        // Snapshots. Errc::denied: the password is wrong.
  init,        //
  store_key,   // writes model::kRecoveryKeyFile, and Work::owner to model::kOwnerFile
  unlock,      // removes the locks of processes that are gone; after a lost machine, all
  find_users,  // Users
  snapshot,    // of a volume in the Btrfs pool, for last_pass. Errc::unsupported: it is not there.
  sync,        // writes the volume's dirty pages, so that later changes of mapped files change their times
  first_pass,  // Snapshots: the new one, or none if the pass has missed files
  hold,        // no task that writes to the volume starts, until the run is in Output::released
  pause,       // freezes Work::tasks until the run is in Output::released
  stop,        // Work::tasks; they restart as soon as they may
  touch,       // makes restic read again the files that have changed since Work::since
  last_pass,   // Snapshots: the new one. It fails if it has missed a file.
  dump,        // Snapshots: the new one. It fails unless the command in Work::tasks ends with 0.
  check,       // whether the repository has all that its snapshots need; reads back one of Work::parts of it
  mark,        // Work::snapshots as complete
  forget,      // Work::snapshots, and their data
  look,        // Workplace
  fetch,       // the run's backup
  seal,        // makes what was fetched durable, and Workplace::State::fetched
  discard,     // what was fetched in part
  shelve,      // Switched, whose `replaced` is the entry of the trash that has what was fetched
  exchange,    // Switched. Errc::rejected: the volume is as it was; other errors: it may not be.
  keep,        // Switched, whose `replaced` is the path of a new entry of the trash with the volume's files
  feed         // the dump to restore_command in Work::tasks
};

struct Work {
  Step step = Step::probe;
  OrderPtr order = {};
  std::string password = {};
  std::vector<std::string> snapshots = {};  // for a pass: its parent, if any
  std::vector<TaskId> tasks = {};
  WallTime since = {};
  std::uint64_t bytes = 0;  // of the snapshot to mark
  std::uint32_t parts = 1;
  model::RepositoryOwner owner = {};
  bool of_snapshot = false;  // last_pass
};
// Response: Progress of the run's restic.
struct Measure {
  std::string run;
};
struct Progress {
  std::uint64_t bytes = 0;  // read and written by restic
  Duration processor = {};
  std::size_t retries = 0;  // of requests to the repository
};
struct SendReport {
  model::BackupReport report;
};
// Removes the fetched data of all runs except `runs`. Volume data that a restore has set aside is kept.
struct Sweep {
  std::set<std::string> runs;
};
using Request = std::variant<Work, Measure, SendReport, Sweep>;
using Response = std::variant<Unit, Progress, Repository, Snapshots, Users, Workplace, Switched>;
using Replied = Reply<Response>;

// All runs in which the node works.
struct Listed {
  Orders orders;
  bool complete = true;  // NodeOrders::has_all_backups
};
// A task has started that writes to these volumes of its namespace.
struct WriterStarted {
  std::string ns;
  std::set<std::string> volumes;
};
struct Wake {};
using Input = std::variant<Listed, WriterStarted, Replied, Wake>;

struct Output {
  Calls<Request> calls;
  std::vector<std::string> released;  // runs whose held tasks may resume; to be carried out before `calls`
};

}  // namespace core::client::backups
