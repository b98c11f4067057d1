// SPDX-License-Identifier: MPL-2.0
// Checksums of the blocks of files. They are kept from one pass to the next while a file's change time stays
// the same, so that the last pass reads only the files that have changed. Blocking.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <tuple>

#include "core/base/digests/digest.h"
#include "core/base/result.h"

struct evp_cipher_ctx_st;

namespace agent::client::copy {

inline constexpr std::uint64_t kBlockBytes = 128 << 10;
inline std::uint64_t blocks_of(std::uint64_t size) {
  return size / kBlockBytes + (size % kBlockBytes != 0 ? 1 : 0);
}

// By the block's number. A block that is all hole has none; one that reads as zeros has the sum Digest{}.
using Sums = std::map<std::uint64_t, core::Digest>;

class BlockSums {
 public:
  // Both ends need the same secret. The users of a task do not know it, and so cannot make two blocks with
  // one sum.
  explicit BlockSums(const std::string& secret);

  enum class Keep {
    always,      // nobody else writes to the file
    if_settled,  // tasks may be writing to it
    never
  };
  // Adds the sums from block `from` on to `out`, and returns the block at which it has stopped: `to`, or an
  // earlier one when `budget` is used up. The budget is in bytes read; a known sum costs a fraction.
  core::Result<std::uint64_t> add(int file, std::uint64_t from, std::uint64_t to, Keep keep,
                                  std::int64_t& budget, Sums& out);

  using Stamp =
      std::tuple<std::int64_t, std::int64_t, std::int64_t>;  // size, and the time of the last change
  struct Known {
    Stamp stamp;
    std::uint64_t up_to = 0;  // `sums` is complete below this block
    Sums sums = {};
    bool used = true;
  };
  // For the owner of a file, who keeps the sums through a change: find() before it, restamp() after it. Null
  // if none are known.
  Known* find(const struct stat& info);
  static void restamp(Known* known, const struct stat& info);
  // Reads the blocks again.
  core::Status refresh(Known& known, int file, std::uint64_t from, std::uint64_t to);

  // Forgets the files that were not asked for since the last call.
  void sweep();
  void clear() { files_.clear(); }
  // REQUIRES: the block is not empty.
  core::Digest sum(core::ByteView block);

 private:
  core::Result<std::uint64_t> read(int file, std::uint64_t from, std::uint64_t to, std::int64_t& budget,
                                   Sums& out);

  std::shared_ptr<evp_cipher_ctx_st> cipher_;
  std::string buffer_;
  std::map<std::pair<dev_t, ino_t>, Known> files_;
};

}  // namespace agent::client::copy
