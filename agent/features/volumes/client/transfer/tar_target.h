// SPDX-License-Identifier: MPL-2.0
// Writes the pass of a TreeSender as a tar archive. The same tree gives the same bytes, so a block that an
// earlier attempt has left at its place in the file is not fetched again. Blocking.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "agent/client/copy/wire.h"

struct archive;

namespace agent::client::transfer {

class TarTarget {
 public:
  using Read = std::function<core::Result<core::Bytes>(const std::vector<copy::Range>&)>;

  // `top`: the name of the tree's own directory. Unless `live`, a block must still have its sum when it is
  // read.
  TarTarget(int file, std::string top, const std::string& secret, bool live, Read read)
      : file_(file), top_(std::move(top)), sums_(secret), live_(live), read_(std::move(read)) {}
  TarTarget(const TarTarget&) = delete;
  TarTarget& operator=(const TarTarget&) = delete;

  core::Status begin();
  core::Status take(copy::Batch batch);
  core::Status finish();

 private:
  core::Status check(std::int64_t code) const;
  core::Status write_header(const copy::Part& file);
  core::Status write_data(const copy::Part& file);
  core::Result<core::Bytes> next_block(std::size_t size, const core::Digest& sum);
  core::Status fetch();

  int file_;
  std::string top_;
  copy::BlockSums sums_;
  bool live_;
  Read read_;
  std::uint64_t offset_ = 0;
  std::deque<copy::Part> files_;       // each with the sums of all its parts, without those of zeros
  std::deque<copy::Position> needed_;  // their blocks that are not written yet
  std::map<copy::Position, core::Bytes> fetched_;
  std::shared_ptr<archive> out_;
};

}  // namespace agent::client::transfer
