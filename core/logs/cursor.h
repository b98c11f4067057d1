// SPDX-License-Identifier: MPL-2.0
// Reads a rotating log without gaps or repeats, through requests whose offset counts from the oldest file
// that the node still has.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace core::logs {

// The type of the task's event that says that some output may never have reached the log.
inline constexpr const char* kOutputLost = "Output Lost";

class Cursor {
 public:
  // Returns the offset to ask for. It is that of the last byte read, so that the answer shows where it is.
  std::uint64_t begin_request();
  // For each piece of the answer; `end` is its end in the file. Returns its new bytes. Unset: drop the rest
  // of the answer.
  std::optional<std::string_view> take(std::size_t file, std::uint64_t end, std::string_view bytes);
  // False: ask again at once. An error if unread output has been deleted.
  Result<bool> end_request();

 private:
  std::vector<std::uint64_t> read_{0};  // of each file, up to the current one
  std::size_t oldest_ = 0;              // no earlier file is left
  std::uint64_t taken_ = 0;             // of this answer, with the byte that was read before
  bool dropped_ = false;
};

}  // namespace core::logs
