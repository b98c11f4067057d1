// SPDX-License-Identifier: MPL-2.0
// The messages of a copy. The target sends each request as the body of PUT /v1/client/copy/ID. They are
// binary, because the names of files need not be UTF-8.
//
//   scan ──> Batch: the next entries, with the sums of their blocks
//   read ──> the data of the blocks that the target lacks
//
// A scan from the beginning starts a pass: the source lists its tree anew.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/client/copy/block_sums.h"
#include "agent/client/copy/tree.h"

namespace agent::client::copy {

inline constexpr std::string_view kCopyPath = "/v1/client/copy/";
// After the id of a pairing, for the requests of a standby (../standby_wire.h).
inline constexpr const char* kStandbySuffix = ".standby";
// Without this header, a node of release 0.6 answers the request for a disk with a list of its files.
inline constexpr const char* kPassesHeader = "X-Nomad-Passes";  // without it, a node of 0.6 offers no pass
inline constexpr std::uint64_t kBlocksPerRead = 64;

// The ID of a volume's copy. That of an ephemeral disk is its allocation's.
inline std::string copy_id(const std::string& move, const std::string& volume) { return move + "." + volume; }

struct Position {
  std::uint64_t entry = 0, block = 0;
  friend auto operator<=>(const Position&, const Position&) = default;
};
struct Range {
  std::uint64_t entry = 0, from = 0, to = 0;  // blocks
};

struct Request {
  enum class Kind : std::uint8_t { probe, scan, read, end } kind = Kind::probe;
  std::uint64_t pass = 0;
  bool last = false;                    // the source must be at rest
  std::vector<std::string> roots = {};  // that the target takes
  Position at = {};                     // scan
  std::vector<Range> ranges = {};       // read; up to kBlocksPerRead blocks
};

// An entry, or the next blocks of a large file.
struct Part {
  Entry entry;
  Range range;
  Sums sums = {};
};
struct Batch {
  std::uint64_t bytes = 0;  // Listing::bytes
  std::vector<Part> parts;
  std::optional<Position> next;  // unset: the pass is complete
};

// What is not hole in a range. `data` points into the answer.
struct Extent {
  std::uint64_t offset = 0;
  core::ByteView data;
};

core::Bytes encode(const Request& request);
core::Bytes encode(const Batch& batch);
core::Bytes encode(const Entry& entry);
core::Result<Request> decode_request(core::ByteView bytes);
core::Result<Batch> decode_batch(core::ByteView bytes);
// The answer to a read is, for each range, its extents and then an empty one.
void add_extent(core::Bytes& answer, const Extent& extent);
core::Result<std::vector<std::vector<Extent>>> decode_extents(core::ByteView bytes);

}  // namespace agent::client::copy
