// SPDX-License-Identifier: MPL-2.0
// Reads a tar archive as Go's archive/tar does, with which Docker and containerd unpack layers. Names keep
// their bytes, and the end may lack its padding and its empty blocks.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace core::oci {

struct TarEntry {
  enum class Type { file, hard_link, symbolic_link, character_device, block_device, directory, fifo };
  struct Time {
    std::int64_t seconds = 0, nanoseconds = 0;
  };
  struct Extent {
    std::uint64_t offset = 0, size = 0;
  };
  Type type = Type::file;
  std::string name, link;
  std::int64_t mode = 0, uid = 0, gid = 0, device_major = 0, device_minor = 0;
  Time modified, accessed;
  std::map<std::string, std::string> attributes;  // extended
  std::uint64_t size = 0;                         // with holes
  std::vector<Extent> extents;                    // where the stored bytes go, in their order
};

// Errors are those of the input, and Errc::corrupt.
class TarReader {
 public:
  // Gives the next bytes, which stay valid until the next call; none at the end.
  using Input = std::function<Result<std::string_view>()>;
  explicit TarReader(Input input) : input_(std::move(input)) {}

  // Skips what is left of the last entry. Unset at the end.
  Result<std::optional<TarEntry>> next();
  // At least one and at most `size_max` of the entry's stored bytes.
  Result<std::string_view> content(std::uint64_t size_max);

 private:
  using Records = std::map<std::string, std::string>;

  Result<std::string> take(std::size_t size);  // fewer at the end of the input
  Result<std::string> next_header();           // empty at the end
  Result<std::string> read_content(std::uint64_t size);
  void begin_content(std::uint64_t size);
  Result<TarEntry> entry_of(const std::string& header, const Records& records);
  Result<std::vector<std::int64_t>> gnu_sparse_map(const std::string& header);
  Result<std::vector<std::int64_t>> leading_sparse_map();

  Input input_;
  std::string_view unread_;
  std::uint64_t left_ = 0, padding_ = 0;  // of the current entry
};

}  // namespace core::oci
