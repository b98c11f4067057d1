// SPDX-License-Identifier: MPL-2.0
// The replicated state: applies committed entries and returns Changes and outcomes. Deterministic: the same
// entries produce the same state on every server, in whatever batches they arrive. So nothing here reads a
// clock or uses random numbers; the time is that of the entry.
//
// The objects are kept in memory (a Cluster) and in SQLite, which may lag behind: advance() changes memory,
// commit() writes the changes to the file. One transaction writes data, applied index and chain digest, so
// that they always agree after a crash; entries that were not committed are applied again from the log. The
// file can always be rebuilt from snapshot and log: do that if it is missing or damaged.
//
// Used by one thread, the applier. Views are immutable and may be used on any thread.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/model/log/change.h"
#include "core/model/view.h"
#include "core/raft/types.h"
#include "store/sqlite.h"
#include "store/state/omitted.h"

namespace store::state {

namespace model = core::model;
namespace raft = core::raft;

// The result of applying one entry.
struct Applied : model::ResultIndexes {
  raft::EntryId id;
  core::Index
      index;  // index of the written objects; higher than the log's index once a snapshot was restored
  core::Status outcome = core::ok_status();  // an Error: the event was refused and changed nothing
  std::uint16_t type = 0;                    // of the event; 0: the entry has none
  std::vector<core::EvalId> evals;  // evaluations that came with the event; only set if the request has an id
  std::optional<std::uint64_t> reverted_to;  // the job version that a job was reverted to
  core::JobId found;  // if a dispatch with the same token was made before: its child job
  // Not null if an earlier entry already decided the same request. Then everything above is that entry's
  // result, and this entry changed nothing.
  model::RequestPtr repeats;
};

struct Batch {
  std::vector<Applied> applied;  // one for each entry
  std::vector<model::Change> changes;
  bool replaced = false;  // a snapshot was restored: anything may have changed, whatever `changes` says
};

class Commit;

class StateMachine {
 public:
  // If set, the bulky parts of allocations are left in the file (read/alloc_file.h), but for those of so many
  // of the newest changes. Views then read the file, and the process ends if they cannot.
  using Recent = std::optional<std::size_t>;

  // Opens or creates the file, updates its schema and reads all of it. Errc::corrupt if the file is damaged,
  // inconsistent or of another kind: remove it and rebuild it. Errc::busy while another program has it
  // locked.
  static core::Result<StateMachine> open(const std::string& path, Recent recent = {});
  // The same, but reads only an outline: the position in the log, the nodes and the records. Call load()
  // before anything is applied or installed. A file of an earlier release is read whole.
  static core::Result<StateMachine> open_outline(const std::string& path, Recent recent = {});
  StateMachine(StateMachine&&) noexcept;
  StateMachine& operator=(StateMachine&&) noexcept;
  ~StateMachine();

  // False: view() is an outline.
  bool loaded() const;
  // Reads the whole state. Errors as for open(); after Errc::busy it may be called again. Fails soon after
  // another thread has raised `stop`. REQUIRES: !loaded().
  core::Status load(Flag& stop);

  // Sets the entries to skip.
  void omit(Omitted omitted);

  // Applies the entries that follow applied(). Returns an error if a committed entry cannot be applied
  // (Errc::unsupported) or the database cannot be read; then the view does not change and every later call
  // fails with the same error. REQUIRES: if one of the entries restores a snapshot, no commit is under way.
  core::Result<Batch> advance(std::span<const raft::Entry> entries);
  // Writes what advance() did since the last commit, each row once. After an error the file is unchanged.
  // After Errc::no_space and Errc::busy commit() may be called again; after any other error every later call
  // fails with it. A commit that was begun and not ended is included, so no other thread may be writing it.
  core::Status commit();
  // The same in steps: call write() on the result of begin_commit(), maybe on another thread while advance()
  // continues; then end_commit() returns what commit() would. Null: there is nothing to write. After
  // Errc::no_space and Errc::busy begin_commit() returns the same commit again.
  core::Result<std::shared_ptr<Commit>> begin_commit();
  core::Status end_commit();
  // Calls advance() and commit().
  core::Result<Batch> apply(std::span<const raft::Entry> entries);
  // Replaces the state by that of a snapshot's database, in one transaction: readers see the old state until
  // it ends. After Errc::no_space and Errc::busy it may be called again; after any other error every later
  // call fails. REQUIRES: no commit is under way.
  core::Status install(const std::string& image);

  // Whether open() found the tables of an earlier release.
  bool migrated() const;
  raft::EntryId applied() const;
  // The position and configuration that a snapshot made now would have.
  raft::SnapshotMeta meta() const;
  const std::string& cluster_id() const;
  // The cluster's region; empty until the first leader has created the cluster.
  const std::string& region() const;
  // The state after the last batch.
  std::shared_ptr<const model::StateView> view() const;
  // Digest of everything in the file; equal for equal states, whatever their history. Commits first, and
  // reads the whole file.
  core::Result<core::Digest> digest();
  // The last index written at or before `time`, accurate to five minutes; 0 if there is none.
  core::Index nearest_index(core::WallTime time) const;

 private:
  struct State;
  static core::Result<StateMachine> open(const std::string& path, bool outline, Recent recent);
  explicit StateMachine(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace store::state
