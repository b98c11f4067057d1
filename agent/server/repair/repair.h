// SPDX-License-Identifier: MPL-2.0
// Repairs the data directory of a server that is not running, with what other servers have. This class says
// what to ask for and stores the answers; its caller chooses the servers and sends the requests.
//
//   look ─> question ─> take ─> take ... ─> whole ─> look ─> ... ─> nothing left to ask: start again
//
// Damage is never treated as if the entries had not existed: they were durable here and may be committed, so
// this server does not vote until they are back. Fetched entries are checked against the digest chain on both
// sides of the hole; if no server has them any more, a snapshot replaces them. Several servers may repair
// themselves at the same time and from each other, since each also answers such questions.
//
// All calls block. The caller holds the directory's lock.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/raft/messages.h"
#include "core/server/cluster/peer_api.h"
#include "store/env.h"
#include "store/log/repair.h"
#include "store/snapshot/snapshots.h"

namespace agent::server {

using LossQuestion = std::variant<core::server::FetchEntries, core::server::FetchSnapshot>;

// Entries fetched for a hole in the log, from one server or several, checked as they arrive.
class HoleEntries {
 public:
  explicit HoleEntries(store::log::Hole hole) : hole_(std::move(hole)), digest_(hole_.previous) {}
  const store::log::Hole& hole() const { return hole_; }
  // The next entries that are wanted.
  core::server::FetchEntries question() const { return {.first = next(), .last = hole_.wanted()}; }
  // Keeps the entries that continue the digest chain. Returns how many.
  std::size_t add(const std::vector<core::raft::Entry>& entries);
  // The hole itself is covered: fill() may be tried.
  bool enough() const { return next() > hole_.last; }
  bool all() const { return next() > hole_.wanted(); }
  // Writes them into the log. Errc::corrupt: they are not the ones that were lost, or too few to prove that.
  core::Status fill(store::Env& env, const std::string& directory) const;
  void clear();

 private:
  core::Index next() const { return {hole_.first.value + entries_.size()}; }

  store::log::Hole hole_;
  std::vector<core::raft::Entry> entries_;
  core::Digest digest_;  // of the last entry in entries_
};

class Repair {
 public:
  // `env` outlives it.
  Repair(store::Env& env, std::string directory) : env_(env), directory_(std::move(directory)) {}

  // What to ask another server for. nullopt: no server can help, or no help is needed any more; the start may
  // be tried again. Errors: those of the disk, and Errc::corrupt if the log has no place for the entries.
  core::Result<std::optional<LossQuestion>> look();
  // What is lost, with file and offset. Set by look().
  const std::string& damage() const { return damage_; }

  enum class Took { nothing, some, whole };  // some: ask the same server question() next
  // Stores an answer. REQUIRES: look() returned a question. Errors are those of this server's disk.
  core::Result<Took> take(const core::raft::Message& answer);
  const LossQuestion& question() const { return *question_; }
  // Call before another server is asked.
  void turn_to_next();
  // Call when no server had it: look() then asks for a snapshot instead of entries or the reverse, and the
  // next time as at first.
  void no_peer_had_it();

  // Addresses of the other servers, from the configurations in the log and the snapshots.
  core::Result<std::vector<std::string>> peers();
  // Answers another server's question from what is intact here. Errc::not_found.
  core::Result<core::raft::Message> answer(const LossQuestion& question);

 private:
  core::Result<Took> take_entries(const core::raft::AppendRequest& answer);
  core::Result<Took> take_piece(const core::raft::InstallRequest& piece);
  core::Result<std::optional<LossQuestion>> look_for_base(
      const std::optional<core::raft::SnapshotMeta>& snapshot);
  core::Result<store::snapshot::Snapshots> open_snapshots();

  store::Env& env_;
  std::string directory_;
  core::ServerId self_;
  std::string damage_;
  std::optional<LossQuestion> question_;
  std::optional<HoleEntries> hole_;
  std::optional<store::snapshot::Snapshots> snapshots_;
  std::uint64_t snapshot_bytes_ = 0;  // size of the snapshot that is being fetched
  bool second_choice_ = false;        // a snapshot for a hole, entries for a snapshot
};

// The messages that answer FetchEntries and FetchSnapshot.
core::raft::Message append_of(core::Index first, std::vector<core::raft::Entry> entries);
core::Result<core::raft::Message> piece_of(store::snapshot::Snapshots& snapshots,
                                           const core::server::FetchSnapshot& ask);

}  // namespace agent::server
