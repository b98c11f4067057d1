// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/names/hosts_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client {
namespace {

constexpr std::string_view kNamesComment =
    "# The agent keeps the rest of this file: names in the cluster network.\n";
constexpr std::size_t kHostsBytesRead = 1 << 20;  // a container may write to its file

}  // namespace

std::string with_cluster_names(const std::string& file, const std::string& lines) {
  auto out = file.substr(0, file.find(kNamesComment));
  if (!out.empty() && !out.ends_with('\n')) out += '\n';
  const auto own = core::ascii::lower(out);
  const auto words = core::ascii::fields(own);
  out += kNamesComment;
  for (const auto line : core::ascii::fields(lines, "\n"))
    if (std::ranges::find(words, line.substr(line.find(' ') + 1)) == words.end())
      out += std::string(line) + "\n";
  return out;
}

core::Status put_cluster_names(const std::string& path, const std::string& lines) {
  const posix::Descriptor file(::open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  if (file.number() < 0) return errno == ENOENT ? core::ok_status() : posix::failure("open " + path);
  const auto size = ::lseek(file.number(), 0, SEEK_END);
  if (size < 0 || static_cast<std::size_t>(size) > kHostsBytesRead) return core::ok_status();
  std::string before(static_cast<std::size_t>(size), '\0');
  if (::pread(file.number(), before.data(), before.size(), 0) != size) return posix::failure("read " + path);
  const auto text = with_cluster_names(before, lines);
  if (text == before) return core::ok_status();
  const auto length = static_cast<ssize_t>(text.size());
  if (::pwrite(file.number(), text.data(), text.size(), 0) != length ||
      ::ftruncate(file.number(), length) != 0)
    return posix::failure("write " + path);
  return core::ok_status();
}

}  // namespace agent::client
