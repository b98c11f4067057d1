// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/place.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <climits>

#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Status;

// `bits` are added to the mode.
Status own_like(int copy, const struct stat& original, unsigned bits, const std::string& name) {
  paths::Owner owner{.mode = (original.st_mode & 0777) | bits, .uid = {}, .gid = {}};
  if (::geteuid() == 0)
    owner.uid = original.st_uid, owner.gid = original.st_gid;
  else
    owner.mode &= 0755;
  return paths::set_owner(copy, owner, name);
}

Status copy_file(int from, const std::string& name, int to, const std::string& new_name,
                 const struct stat& info, CopyLimits& limits) {
  TRY(const auto source, paths::open_file(from, name, O_RDONLY));
  (void)::unlinkat(to, new_name.c_str(), 0);
  TRY(const auto target, paths::create_file(to, new_name, 0600));
  TRY(copy_content(source.number(), target.number(), name, limits));
  return own_like(target.number(), info, 0, name);
}

Status copy_link(int from, const std::string& name, int to, const std::string& new_name) {
  std::string target(PATH_MAX, '\0');
  const auto n = ::readlinkat(from, name.c_str(), target.data(), target.size() - 1);
  if (n < 0) return posix::failure("read link " + name);
  target.resize(static_cast<std::size_t>(n));
  (void)::unlinkat(to, new_name.c_str(), 0);
  if (::symlinkat(target.c_str(), to, new_name.c_str()) != 0) return posix::failure("link " + name);
  return core::ok_status();
}

Status copy_directory(int from, const std::string& name, int to, const std::string& new_name,
                      const struct stat& info, CopyLimits& limits) {
  TRY(const auto source, paths::find_directory(from, name));
  if (::faccessat(source.number(), ".", R_OK, 0) != 0) return posix::failure("read " + name);
  TRY(const auto target, paths::make_directory(to, new_name, {.mode = 0700, .uid = {}, .gid = {}}));
  TRY(own_like(target.number(), info, 0700, name));
  for (const auto& inside : paths::list(source.number()))
    TRY(copy_entry(source.number(), inside, target.number(), inside, limits));
  return core::ok_status();
}

bool is_directory(int parent, const std::string& name) {
  struct stat info {};
  return ::fstatat(parent, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(info.st_mode);
}

}  // namespace

// Unlike copy_file_range(2), sendfile(2) works between file systems.
Status copy_content(int from, int to, const std::string& shown, CopyLimits& limits) {
  for (;;) {
    const auto n = ::sendfile(to, from, nullptr, 1 << 24);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return posix::failure("copy " + shown);
    if (n == 0) return core::ok_status();
    if (static_cast<std::uint64_t>(n) > limits.bytes)
      return Error{Errc::too_large, "the artifact exceeds the size limit (client.artifact)"};
    limits.bytes -= static_cast<std::uint64_t>(n);
  }
}

Status copy_entry(int from, const std::string& name, int to, const std::string& new_name,
                  CopyLimits& limits) {
  struct stat info {};
  if (::fstatat(from, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) return posix::failure("stat " + name);
  if (limits.files == 0)
    return Error{Errc::too_large, "the artifact exceeds the limit on the number of files (client.artifact)"};
  --limits.files;
  if (S_ISDIR(info.st_mode)) return copy_directory(from, name, to, new_name, info, limits);
  if (S_ISLNK(info.st_mode)) return copy_link(from, name, to, new_name);
  if (S_ISREG(info.st_mode)) return copy_file(from, name, to, new_name, info, limits);
  return core::ok_status();
}

Status move_entry(int from, const std::string& name, int to, const std::string& new_name) {
  if (is_directory(from, name) && is_directory(to, new_name)) {
    TRY(const auto source, paths::find_directory(from, name));
    TRY(const auto target, paths::find_directory(to, new_name));
    return move_all(source.number(), target.number());
  }
  if (::renameat(from, name.c_str(), to, new_name.c_str()) == 0) return core::ok_status();
  if (errno != EXDEV) return posix::failure("move the artifact's file " + new_name + " to its destination");
  CopyLimits unlimited{UINT64_MAX, UINT64_MAX};  // it was counted when it was fetched
  return copy_entry(from, name, to, new_name, unlimited);
}

Status move_all(int from, int to) {
  for (const auto& name : paths::list(from)) TRY(move_entry(from, name, to, name));
  return core::ok_status();
}

}  // namespace agent::client
