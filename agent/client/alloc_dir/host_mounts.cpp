// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/host_mounts.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/client/executor/in_child.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Status;
using posix::Descriptor;

// Returns for example "mnt:[4026531841]", or empty if it cannot be read.
std::string mounts_of(const char* process) {
  char text[64];
  const auto n = ::readlink(("/proc/" + std::string(process) + "/ns/mnt").c_str(), text, sizeof text);
  return n > 0 ? std::string(text, static_cast<std::size_t>(n)) : "";
}

// Runs `step` in the mount namespace of process 1. In a child, because a process cannot switch back.
Status on_host(const std::function<Status()>& step) {
  return in_child([&]() -> Status {
    const Descriptor mounts(::open("/proc/1/ns/mnt", O_RDONLY | O_CLOEXEC));
    if (mounts.number() < 0 || ::setns(mounts.number(), CLONE_NEWNS) != 0)
      return posix::failure("enter the host's mount namespace");
    return step();
  });
}

struct MountPoint {
  int root;
  std::string path;  // below it
};

// Device and inode of the directory. They change when something is mounted on it.
core::Result<struct stat> identity(const MountPoint& place) {
  TRY(const auto directory, paths::find_directory(place.root, place.path));
  struct stat info {};
  if (::fstat(directory.number(), &info) != 0) return posix::failure("stat " + place.path);
  return info;
}

bool same(const struct stat& a, const struct stat& b) { return a.st_dev == b.st_dev && a.st_ino == b.st_ino; }

Status mount_here(const MountPoint& place, unsigned long flags, const char* options) {
  TRY(const auto directory, paths::find_directory(place.root, place.path));
  return paths::mount_new(directory.number(), "nomad-secrets", "tmpfs", flags, options, place.path);
}

// Returns false if the mount did not propagate to our namespace; then it must be made there instead.
core::Result<bool> mount_on_host(const MountPoint& place, unsigned long flags, const char* options) {
  TRY(const auto root_path, paths::real_path(place.root));
  const auto path = root_path + "/" + place.path;
  TRY(const auto before, identity(place));
  TRY(on_host([&]() -> Status {
    TRY(const auto root, paths::open_root("/"));
    const MountPoint there{root.number(), path};
    TRY(const auto found, identity(there));
    // If the agent is in a container that shares the host's process list, the path may be another directory
    // on the host.
    if (!same(before, found))
      return Error{Errc::not_found,
                   path + " is not the same directory in the agent's and the host's mount namespace"};
    return mount_here(there, flags, options);
  }));
  TRY(const auto after, identity(place));
  if (!same(before, after)) return true;
  // The mount did not propagate to our namespace, so remove it.
  TRY(on_host([&]() -> Status {
    const auto [above, name] = paths::split_last(path);
    TRY(const auto parent, paths::find_exact(above));
    return paths::unmount(parent.number(), name);
  }));
  return false;
}

bool others_than_the_hosts() {
  const auto ours = mounts_of("self"), hosts = mounts_of("1");
  return !ours.empty() && !hosts.empty() && ours != hosts;
}

}  // namespace

Status in_host_mounts(const std::function<Status()>& step, const std::function<bool()>& reached) {
  if (others_than_the_hosts() && on_host(step).ok() && reached()) return core::ok_status();
  return in_child(step);
}

Status mount_memory(int root, const std::string& path, unsigned long flags, const char* options) {
  const MountPoint place{root, path};
  if (others_than_the_hosts())
    if (const auto mounted = mount_on_host(place, flags, options); mounted.ok() && *mounted)
      return core::ok_status();
  return mount_here(place, flags, options);
}

}  // namespace agent::client
