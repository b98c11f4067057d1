// SPDX-License-Identifier: MPL-2.0
// Repairs damage that recovery refuses to touch: lost entries are fetched from another server and put back
// or, if no server has them, the log is cut at the damage.
//
// A Hole holds the digest before the lost entries and a digest that must follow from them, so new entries can
// be proven to be the lost ones. Use this while the log is closed, or on the thread that has it open. The
// caller must hold the directory's lock.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "store/log/format.h"

namespace store::log {

struct Hole {
  std::string path;          // of the segment
  std::uint64_t offset = 0;  // where entry `first` begins in it
  std::uint64_t bytes = 0;   // size of the lost records; 0: unknown
  Index first;
  Index last;
  Digest previous;               // of the entry before `first`
  std::optional<Digest> digest;  // of `last`, if it is known
  // The first record after the hole whose header is readable. If it continues the chain after `last`, that
  // proves `last`. If its payload is damaged too, it cannot prove that: then this entry must be fetched as
  // well, and its own digest is the proof.
  struct Witness {
    Index index;
    Digest digest;
    std::uint64_t offset = 0;
  };
  std::optional<Witness> witness;
  // Set if the entries are missing before the log's first segment: the term of the entry before `first`.
  std::optional<Term> term_before_log = {};

  // The last entry that may be needed to fill the hole.
  Index wanted() const { return witness ? witness->index : last; }
  std::string describe() const;  // "<path>: offset 4096: entries 7 to 9"
};

// The first hole in the log in `directory`/log, or nothing. Errc::corrupt if a segment is missing or its
// header is unreadable, because then there is no place to put entries.
Result<std::optional<Hole>> find_hole(Env& env, const std::string& directory);

// The entries that are missing between `snapshot`, the newest valid one, and the start of the log, or
// nothing. A newer snapshot stood for them. REQUIRES: the log has no other hole.
Result<std::optional<Hole>> find_gap(Env& env, const std::string& directory,
                                     const std::optional<core::raft::SnapshotMeta>& snapshot);

// Writes the entries from hole.first to hole.last, or to hole.wanted(), into the hole, durably. Errc::corrupt
// if they are not the lost entries; then nothing was changed. Run recovery again afterwards: there may be
// another hole.
Status fill_hole(Env& env, const std::string& directory, const Hole& hole, std::span<const Entry> entries);

struct Salvaged {
  Index kept_up_to;                  // the last entry that remains; 0: none
  std::string copies;                // directory with copies of the original files; empty: nothing was wrong
  std::vector<std::string> reasons;  // what was wrong
};
// Cuts off the log at its first damage, after copying all of it to `directory`/salvaged-<n>. Acknowledged
// entries may be lost for good, so this is only for an operator who has no other copy. If the log does not
// connect to the end of `snapshot`, the newest valid one, the whole log is dropped. Term and vote do not
// change.
Result<Salvaged> salvage(Env& env, const std::string& directory,
                         const std::optional<core::raft::SnapshotMeta>& snapshot);

}  // namespace store::log
