// SPDX-License-Identifier: MPL-2.0
#include "agent/client/posix.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>

namespace agent::client::posix {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

Errc code_of(int number) {
  switch (number) {
    case ENOENT:
    case ESRCH:
      return Errc::not_found;
    case EACCES:
    case EPERM:
      return Errc::permission;
    case EEXIST:
      return Errc::conflict;
    case ENOSPC:
    case EDQUOT:
      return Errc::no_space;
    case EXDEV:
    case ELOOP:
    case ENOTDIR:
    case EINVAL:
      return Errc::invalid;
    default:
      return Errc::io;
  }
}

}  // namespace

Error failure(std::string_view what) {
  const int number = errno;
  return {code_of(number), std::string(what) + ": " + std::strerror(number)};
}

Status write_all(int file, std::string_view text, const std::string& shown) {
  while (!text.empty()) {
    const auto n = ::write(file, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failure("write " + shown);
    text.remove_prefix(static_cast<std::size_t>(n));
  }
  return core::ok_status();
}

Result<std::string> read_file(const std::string& path) {
  Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.number() < 0) return failure("open " + path);
  std::string text;
  char buffer[4096];
  for (;;) {
    const auto n = ::read(file.number(), buffer, sizeof buffer);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failure("read " + path);
    if (n == 0) return text;
    text.append(buffer, static_cast<std::size_t>(n));
  }
}

Status write_file(const std::string& path, std::string_view text) {
  Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (file.number() < 0) return failure("open " + path);
  // A single write: files in /proc and cgroups take the whole value at once.
  const auto n = ::write(file.number(), text.data(), text.size());
  if (n != static_cast<ssize_t>(text.size())) return failure("write " + path);
  return core::ok_status();
}

Status replace_file(const std::string& directory, const std::string& name, std::string_view text,
                    bool durable) {
  const auto path = directory + "/" + name;
  const auto fresh = path + ".new";
  {
    Descriptor file(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (file.number() < 0) return failure("create " + fresh);
    TRY(write_all(file.number(), text, fresh));
    if (durable && ::fsync(file.number()) != 0) return failure("sync " + fresh);
  }
  if (::rename(fresh.c_str(), path.c_str()) != 0) return failure("rename " + fresh);
  if (!durable) return core::ok_status();
  TRY(const auto parent, open_directory(directory));
  if (::fsync(parent.number()) != 0) return failure("sync " + directory);
  return core::ok_status();
}

Result<Descriptor> open_directory(const std::string& path) {
  Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW));
  if (directory.number() < 0) return failure("open " + path);
  return directory;
}

Status make_directories(const std::string& path, unsigned mode) {
  for (std::size_t end = 1; end != std::string::npos;) {
    end = path.find('/', end);
    const auto part = path.substr(0, end);
    if (::mkdir(part.c_str(), mode) != 0 && errno != EEXIST) return failure("mkdir " + part);
    if (end != std::string::npos) ++end;
  }
  return core::ok_status();
}

bool exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

std::vector<std::string> list(const std::string& directory) {
  std::vector<std::string> names;
  DIR* stream = ::opendir(directory.c_str());
  if (stream == nullptr) return names;
  while (const auto* entry = ::readdir(stream)) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
  ::closedir(stream);
  std::sort(names.begin(), names.end());
  return names;
}

std::string boot_id() {
  auto text = read_file("/proc/sys/kernel/random/boot_id");
  if (!text.ok()) return "";
  return text->substr(0, text->find('\n'));
}

std::uint64_t start_ticks(std::int32_t pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/stat");
  if (!text.ok()) return 0;
  // The second field is the command in parentheses and may contain anything; the 22nd is the start time.
  auto at = text->rfind(')');
  const auto state = at != std::string::npos && at + 2 < text->size() ? (*text)[at + 2] : 'Z';
  if (state == 'Z' || state == 'X') return 0;
  for (int field = 2; field < 22 && at != std::string::npos; ++field) at = text->find(' ', at + 1);
  if (at == std::string::npos) return 0;
  std::uint64_t ticks = 0;
  std::from_chars(text->data() + at + 1, text->data() + text->size(), ticks);
  return ticks;
}

std::uint64_t bytes_transferred(std::int32_t pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/io");
  unsigned long long in = 0, out = 0;
  return text.ok() && std::sscanf(text->c_str(), "rchar: %llu wchar: %llu", &in, &out) == 2 ? in + out : 0;
}

}  // namespace agent::client::posix
