// SPDX-License-Identifier: MPL-2.0
// Reads a whole segment at start: verifies every entry, finds the end of the log in it, and distinguishes a
// torn write from damage.
//
// The last batch may never have been acknowledged, so what is left of it may be cut off. Every earlier batch
// was acknowledged. So when an entry cannot be read, the bytes after it are searched for proof that it was
// durable: a record of a later batch, or a seal. If there is proof, it is damage; otherwise it is a torn
// write.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "store/log/segment.h"

namespace store::log {

struct Damage {
  std::string path;
  std::uint64_t offset = 0;
  Index index;    // the first entry that cannot be read
  Index durable;  // entries up to this one were durable
  std::string what;

  Error error() const;  // the message for the operator: where, what is wrong, and what to do
};

struct Scan {
  Segment segment;  // holds the entries before the damage or the end of the log
  std::optional<Damage> damage;
  std::uint64_t dirty_end = 0;   // after this offset all bytes are zero
  std::uint64_t last_batch = 0;  // offset at which the last entry's batch begins
  bool torn = false;             // there are bytes after the last entry that are not its seal
};

// Searches the bytes for records and seals. Returns the last index that they prove to have been durable; 0 if
// they prove nothing.
Index proven_durable(ByteView bytes, const Digest& salt);

// `must_reach`: the last entry before the next newer segment; everything after it is void. Empty for the
// newest segment. `on_entry` is called for each verified entry; it may use the payload only during the call.
// The file is read into `bytes`: new memory for each segment would cost a page fault every 4 KiB.
Result<Scan> scan_segment(Env& env, std::unique_ptr<File> file, const SegmentHeader& header,
                          std::optional<Index> must_reach, Bytes& bytes,
                          const std::function<Status(const Entry&)>& on_entry);

}  // namespace store::log
