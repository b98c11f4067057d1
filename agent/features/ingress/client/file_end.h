// SPDX-License-Identifier: MPL-2.0
// Reads the end of a file that a task may have replaced by anything. Blocking.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include "agent/client/paths/beneath.h"
#include "core/base/text/utf8.h"

namespace agent::client {

struct FileEnd {
  std::string text = {};  // empty if it cannot be read
  std::int64_t size = 0;
};

// At most `bytes`, and nothing before the offset `from`.
inline FileEnd end_of_file(int root, const std::string& path, std::size_t bytes, std::int64_t from = 0) {
  const auto file = paths::open_file(root, path, O_RDONLY);
  const std::int64_t size = file.ok() ? ::lseek(file->number(), 0, SEEK_END) : 0;
  if (size <= from) return {"", std::max<std::int64_t>(size, 0)};
  std::string out(std::min(bytes, static_cast<std::size_t>(size - from)), '\0');
  const auto got = ::pread(file->number(), out.data(), out.size(), size - std::ssize(out));
  out.resize(got < 0 ? 0 : static_cast<std::size_t>(got));
  return {core::utf8::repaired(out), size};
}

}  // namespace agent::client
