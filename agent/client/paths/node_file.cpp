// SPDX-License-Identifier: MPL-2.0
#include "agent/client/paths/node_file.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "agent/client/posix.h"

namespace agent::client::paths {

core::Result<Descriptor> find_on_node(const std::string& path) {
  if (path.find('\0') != std::string::npos) return core::invalid("the path contains a zero byte");
  open_how how{};
  how.flags = O_PATH | O_CLOEXEC;
  how.resolve = RESOLVE_NO_MAGICLINKS;
  Descriptor found(static_cast<int>(::syscall(SYS_openat2, AT_FDCWD, path.c_str(), &how, sizeof how)));
  if (found.number() < 0) return posix::failure("open " + path);
  struct statfs system {};
  if (::fstatfs(found.number(), &system) != 0) return posix::failure("statfs " + path);
  if (system.f_type == PROC_SUPER_MAGIC)
    return core::Error{core::Errc::denied, path + " is in /proc, which jobs may not read"};
  return found;
}

}  // namespace agent::client::paths
