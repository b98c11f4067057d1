// SPDX-License-Identifier: MPL-2.0
#include "core/logs/cursor.h"

#include <algorithm>
#include <utility>

namespace core::logs {

std::uint64_t Cursor::begin_request() {
  taken_ = 0;
  dropped_ = false;
  std::uint64_t sum = 0;
  for (auto file = oldest_; file < read_.size(); ++file) sum += read_[file];
  return sum == 0 ? 0 : sum - 1;
}

// A node also goes on to the next file when the current one is deleted. Only an answer with just the known
// byte shows that a file has ended.
std::optional<std::string_view> Cursor::take(std::size_t file, std::uint64_t end, std::string_view bytes) {
  if (!dropped_ && file == read_.size() && taken_ == 1) read_.push_back(0);
  const auto start = end - bytes.size();
  dropped_ |= file + 1 != read_.size() || start > read_.back() || end < read_.back();
  if (dropped_) return std::nullopt;
  taken_ += bytes.size();
  return bytes.substr(std::exchange(read_.back(), end) - start);
}

Result<bool> Cursor::end_request() {
  if (taken_ > 0 || (!dropped_ && read_.front() == 0)) return !dropped_;
  if (++oldest_ < read_.size()) return false;
  return Error{Errc::rejected, "the node has deleted a part of it before that was read"};
}

}  // namespace core::logs
