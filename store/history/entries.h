// SPDX-License-Identifier: MPL-2.0
// Reads committed entries from the segments on an archive, on another thread than the one that writes the
// log. Each entry is verified by the chain of digests. No file stays open between two calls.
#pragma once

#include <vector>

#include "store/history/archive.h"
#include "store/log/record_reader.h"

namespace store::history {

class Entries {
 public:
  // Entries from `from` on, none after `last`: at least one, and about two megabytes at most. It is
  // fastest if it continues the call before. REQUIRES: archive.begin() < from <= last, and `last` is applied.
  Result<std::vector<log::Entry>> read(const Archive& archive, Index from, Index last);

 private:
  Index segment_;  // its first entry
  log::RecordReader::Position at_{};
};

// The last entry that was proposed at or before `time`, by the leader's clock. Errc::not_found: that is
// before the archive begins.
Result<Index> index_at(const Archive& archive, core::WallTime time, Index last);

}  // namespace store::history
