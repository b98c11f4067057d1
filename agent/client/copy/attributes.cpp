// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/attributes.h"

#include <fcntl.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>

#include "agent/client/paths/entries.h"
#include "agent/client/posix.h"

namespace agent::client::copy {
namespace {

// Trying again does not help with a file system that lacks the feature.
core::Error attribute_failure(const std::string& what) {
  const bool lacking = errno == ENOTSUP || errno == EINVAL || errno == E2BIG;
  auto error = posix::failure(what);
  if (lacking) error.code = core::Errc::unsupported;
  return error;
}

core::Status set_extended(const std::string& file, const Entry& is, const Entry& wanted, bool strict) {
  for (const auto& [name, value] : is.attributes)
    if (!wanted.attributes.contains(name) && ::lremovexattr(file.c_str(), name.c_str()) != 0 &&
        errno != ENODATA && strict)
      return attribute_failure("remove the attribute " + name + " of " + wanted.path);
  for (const auto& [name, value] : wanted.attributes)
    if (::lsetxattr(file.c_str(), name.c_str(), value.data(), value.size(), 0) != 0 && strict)
      return attribute_failure("set the attribute " + name + " of " + wanted.path);
  return core::ok_status();
}

}  // namespace

// The order matters: a new owner clears capabilities and the set-user-id bit, and an ACL changes the mode.
core::Status set_attributes(int parent, const std::string& name, const Entry& is, const Entry& wanted,
                            bool strict) {
  const bool link = S_ISLNK(is.mode);
  const bool owner = is.uid != wanted.uid || is.gid != wanted.gid;
  if (owner && ::fchownat(parent, name.c_str(), wanted.uid, wanted.gid, AT_SYMLINK_NOFOLLOW) != 0 && strict)
    return attribute_failure("chown " + wanted.path);
  const bool extended = is.attributes != wanted.attributes || (owner && !wanted.attributes.empty());
  if (extended && !link)
    (void)paths::set_whole_mode(parent, name, S_IRWXU, wanted.path);  // an agent that is not root needs it
  if (extended) TRY(set_extended(paths::through(parent) + "/" + name, is, wanted, strict));
  // The bits must not pass to the agent's own user.
  const auto mode = wanted.mode & (owner && ::geteuid() != 0 && !S_ISDIR(is.mode) ? 01777U : 07777U);
  if (!link && (owner || extended || is.mode != wanted.mode))
    TRY(paths::set_whole_mode(parent, name, mode, wanted.path));
  const timespec times[] = {{wanted.accessed.seconds, wanted.accessed.nanoseconds},
                            {wanted.modified.seconds, wanted.modified.nanoseconds}};
  if ((is.modified != wanted.modified || is.accessed != wanted.accessed) &&
      ::utimensat(parent, name.c_str(), times, AT_SYMLINK_NOFOLLOW) != 0)
    return attribute_failure("set the times of " + wanted.path);
  return core::ok_status();
}

Entry disarmed(Entry entry) {
  if (!S_ISDIR(entry.mode)) entry.mode &= ~static_cast<std::uint32_t>(S_ISUID | S_ISGID);
  std::erase_if(entry.attributes, [](const auto& one) {
    return one.first.starts_with("security.") || one.first.starts_with("trusted.");
  });
  return entry;
}

}  // namespace agent::client::copy
