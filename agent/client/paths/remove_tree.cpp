// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/remove_tree.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"

namespace agent::client::paths {
namespace {

using core::Errc;
using core::Error;
using core::Status;

Status remove_entry(int parent, const std::string& name, const std::string& shown, int depth) {
  if (::unlinkat(parent, name.c_str(), 0) == 0 || errno == ENOENT) return core::ok_status();
  if (errno != EISDIR && errno != EPERM) return posix::failure("remove " + shown);
  TRY(const auto directory, find_directory(parent, name));
  // The top may be a mount point: an operator can give a volume a disk of its own.
  if (depth > 0 && !on_same_mount(directory.number(), parent))
    return Error{Errc::in_use, shown + " is a mount point and cannot be removed"};
  if (depth > core::limits::kRemovedDepthMax) return Error{Errc::too_large, shown + " is nested too deeply"};
  if (struct stat info{}; ::fstat(directory.number(), &info) == 0 && (info.st_mode & 0700) != 0700)
    (void)set_owner(directory.number(), {.mode = 0700, .uid = {}, .gid = {}}, shown);
  for (const auto& inside : list(directory.number()))
    TRY(remove_entry(directory.number(), inside, shown + "/" + inside, depth + 1));
  if (::unlinkat(parent, name.c_str(), AT_REMOVEDIR) != 0 && errno != ENOENT)
    return posix::failure("remove " + shown);
  return core::ok_status();
}

}  // namespace

Status remove_tree(int directory, const std::string& name) {
  ASSERT(name.find('/') == std::string::npos);
  return remove_entry(directory, name, name, 0);
}

Status remove_tree(const std::string& path) {
  const auto [above, name] = split_last(path);
  const auto parent = open_root(above);
  if (!parent.ok())
    return parent.error().code == Errc::not_found ? core::ok_status() : Status(parent.error());
  return remove_entry(parent->number(), name, path, 0);
}

}  // namespace agent::client::paths
