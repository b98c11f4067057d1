// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/name_space.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/client/alloc_dir/host_mounts.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Status;
using posix::Descriptor;

// Best effort, as in container engines: /proc/sys may be read-only.
void set_sysctl(const std::string& name, std::string_view value) {
  const Descriptor file(::open(("/proc/sys/net/ipv4/" + name).c_str(), O_WRONLY | O_CLOEXEC));
  if (file.number() >= 0) (void)!::write(file.number(), value.data(), value.size());
}

Status raise_loopback() {
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (socket.number() < 0) return posix::failure("socket");
  ifreq request{};
  std::strcpy(request.ifr_name, "lo");
  request.ifr_flags = IFF_UP;
  if (::ioctl(socket.number(), SIOCSIFFLAGS, &request) != 0)
    return posix::failure("bring up the loopback interface");
  return core::ok_status();
}

}  // namespace

// A child process creates the namespace and ends; the mounted file keeps it.
Status make_name_space(const std::string& path, bool for_containers, const std::optional<IdMaps>& owner) {
  const auto slash = path.rfind('/');
  TRY(posix::make_directories(path.substr(0, slash), 0755));
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0444));
  if (file.number() < 0) return posix::failure("create " + path);
  return in_host_mounts(
      [&]() -> Status {
        if (owner) TRY(unshare_network_for(*owner));
        if (!owner && ::unshare(CLONE_NEWNET) != 0) return posix::failure("unshare network");
        TRY(raise_loopback());
        if (for_containers) {
          set_sysctl("ip_unprivileged_port_start", "0");
          set_sysctl("ping_group_range", "0 2147483647");
        }
        if (::mount("/proc/self/ns/net", path.c_str(), nullptr, MS_BIND, nullptr) != 0)
          return posix::failure("mount " + path);
        return core::ok_status();
      },
      [&] { return is_name_space(path); });
}

bool is_name_space(const std::string& path) {
  struct statfs info {};
  return ::statfs(path.c_str(), &info) == 0 && info.f_type == NSFS_MAGIC;
}

Status remove_name_space(const std::string& path) {
  if (!posix::exists(path)) return core::ok_status();
  if (is_name_space(path))
    TRY(in_host_mounts(
        [&]() -> Status {
          if (::umount2(path.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0)
            return posix::failure("unmount " + path);
          return core::ok_status();
        },
        [&] { return !is_name_space(path); }));
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return posix::failure("remove " + path);
  return core::ok_status();
}

Status in_name_space(const std::string& path, const std::function<Status()>& step) {
  const Descriptor home(::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC));
  if (home.number() < 0) return posix::failure("open the agent's network namespace");
  const Descriptor there(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (there.number() < 0) return posix::failure("open " + path);
  // The first call changes nothing, and shows that the way back is open.
  if (::setns(home.number(), CLONE_NEWNET) != 0 || ::setns(there.number(), CLONE_NEWNET) != 0)
    return posix::failure("enter " + path);
  auto done = step();
  const bool back = ::setns(home.number(), CLONE_NEWNET) == 0;
  ASSERT(back);
  return done;
}

}  // namespace agent::client
