// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/statvfs.h>

#include <cerrno>

#include "agent/client/paths/mounts_below.h"
#include "agent/client/posix.h"

namespace agent::client::paths {
namespace {

using core::Result;
using core::Status;

// The fallback for Linux before 5.12, which lacks mount_setattr(2). A remount replaces all flags, so the
// present ones are repeated; those of statvfs(3) have the same values.
Status restrict_each_mount(int top, const BindRules& rules, const std::string& shown) {
  if (!rules.propagates) TRY(make_private(top, shown));
  if (rules.propagates && rules.read_only &&
      ::mount(nullptr, through(top).c_str(), nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return posix::failure("restrict the mount " + shown);
  TRY(const auto path, real_path(top));
  const auto mounts = mounts_below(path);
  if (mounts.empty()) return core::Error{core::Errc::io, "the mount table does not list " + shown};
  const unsigned long added = (rules.read_only ? MS_RDONLY : 0) | (rules.set_user_id ? 0 : MS_NOSUID) |
                              (rules.devices ? 0 : MS_NODEV);
  for (const auto& where : mounts) {
    const auto found = find_exact(where);
    if (!found.ok() && found.error().code == core::Errc::not_found) continue;  // another mount covers it
    if (!found.ok()) return found.error();
    struct statvfs now {};
    if (::fstatvfs(found->number(), &now) != 0) return posix::failure("statvfs " + where);
    const auto kept = now.f_flag & (ST_RDONLY | ST_NOSUID | ST_NODEV | ST_NOEXEC);
    if (::mount(nullptr, through(found->number()).c_str(), nullptr, MS_REMOUNT | MS_BIND | kept | added,
                nullptr) != 0 &&
        errno != EINVAL)  // a directory of the mount that covers it
      return posix::failure("restrict the mount " + shown);
  }
  return core::ok_status();
}

}  // namespace

Result<Descriptor> bind(int source, int target, const BindRules& rules, const std::string& shown) {
  Descriptor copy(
      ::open_tree(source, "", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE | AT_EMPTY_PATH));
  if (copy.number() < 0) return posix::failure("mount " + shown);
  mount_attr wanted{};
  wanted.attr_set = (rules.read_only ? MOUNT_ATTR_RDONLY : 0) | (rules.set_user_id ? 0 : MOUNT_ATTR_NOSUID) |
                    (rules.devices ? 0 : MOUNT_ATTR_NODEV);
  wanted.propagation = !rules.propagates ? MS_PRIVATE : rules.read_only ? MS_SLAVE : 0;
  const bool restricted =
      ::mount_setattr(copy.number(), "", AT_EMPTY_PATH | AT_RECURSIVE, &wanted, sizeof wanted) == 0;
  if (!restricted && errno != ENOSYS) return posix::failure("restrict the mount " + shown);
  if (::move_mount(copy.number(), "", target, "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH) != 0)
    return posix::failure("mount " + shown);
  if (!restricted) TRY(restrict_each_mount(copy.number(), rules, shown));
  return copy;
}

Status mount_new(int target, const char* name, const char* type, unsigned long flags, const char* options,
                 const std::string& shown) {
  if (::mount(name, through(target).c_str(), type, flags, options) != 0)
    return posix::failure("mount " + shown);
  return core::ok_status();
}

bool is_mount_point(int directory, const std::string& name) {
  const auto found = find(directory, name);
  return found.ok() && !on_same_mount(found->number(), directory);
}

Status unmount(int directory, const std::string& name) {
  if (!is_mount_point(directory, name)) return core::ok_status();
  if (::umount2((through(directory) + "/" + name).c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0)
    return posix::failure("unmount " + name);
  return core::ok_status();
}

Status make_private(int mount, const std::string& shown) {
  if (::mount(nullptr, through(mount).c_str(), nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return posix::failure("make the mount " + shown + " private");
  return core::ok_status();
}

Result<Descriptor> without_mounts(const std::string& root) {
  TRY(auto directory, open_root(root));
  Descriptor copy(::open_tree(directory.number(), "", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_EMPTY_PATH));
  return copy.number() >= 0 ? std::move(copy) : std::move(directory);
}

}  // namespace agent::client::paths
