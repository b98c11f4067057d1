// SPDX-License-Identifier: MPL-2.0
// Answers as a TreeSender does, from a tar archive that is read once, from its beginning to its end. The data
// of the last batch is kept in memory. Blocks of zeros become holes. Blocking.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "agent/client/copy/wire.h"

struct archive;
struct archive_entry;

namespace agent::client::transfer {

class TarSource {
 public:
  explicit TarSource(const std::string& secret) : sums_(secret) {}

  // A regular file is read through first. That finds its faults, and the directories that follow their
  // content.
  core::Status open(int file);
  // Answers a request. Scans must come in order, and reads must refer to the last batch.
  core::Result<core::Bytes> answer(const copy::Request& request);

  // True if the first name of each hard-linked file in the archive is also its first name in the order of
  // list_tree().
  bool has_order_of_tree() const { return in_order_; }
  std::uint64_t lost_acls() const { return lost_acls_; }

 private:
  core::Status start(int file);
  core::Error damaged() const;
  core::Result<copy::Entry> entry_of(archive_entry* header);
  // Leaves `queue_` empty at the end of the archive.
  core::Status fill_queue();
  core::Status enqueue(copy::Entry entry);
  core::Status fill_piece();
  core::Status read_blocks(copy::Part& part, std::int64_t& budget);
  core::Result<core::Bytes> scan();

  copy::BlockSums sums_;
  std::shared_ptr<archive> in_;
  std::unordered_map<std::string, copy::Entry> directories_, seen_;  // by path
  std::uint64_t bytes_ = 0, total_ = 0;  // of data: so far, and after the first reading
  std::uint64_t lost_acls_ = 0;
  bool in_order_ = true, ended_ = false;
  std::deque<copy::Entry> queue_;  // the entry at `at_` is the first; only the last can have data
  copy::Position at_;
  core::ByteView piece_;  // of that data, and not in a block yet
  std::uint64_t piece_offset_ = 0;
  std::map<copy::Position, core::Bytes> blocks_;
};

}  // namespace agent::client::transfer
