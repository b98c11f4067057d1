// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/isolation.h"

#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

#include "agent/client/executor/merged_directory.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Status;
using posix::Descriptor;
using posix::failure;

constexpr std::uint32_t kOwnGroupsFrom = 0x7000'0000;  // a range that neither Debian nor systemd gives out

Status make_mount_point(int root, const std::string& path, bool directory) {
  const paths::Owner passable{.mode = 0755, .uid = {}, .gid = {}};
  TRY(paths::make_directory(root, directory ? path : paths::split_last(path).first, passable));
  if (!directory && !paths::find(root, path, paths::Links::last).ok())
    TRY(paths::create_file(root, path, 0644));
  return core::ok_status();
}

Status link_again(int root, int link, const std::string& path) {
  char target[4096];
  const auto n = ::readlinkat(link, "", target, sizeof target - 1);
  if (n < 0) return failure("readlink " + path);
  target[n] = '\0';
  const auto [above, name] = paths::split_last(path);
  TRY(const auto parent, paths::make_directory(root, above, {.mode = 0755, .uid = {}, .gid = {}}));
  if (::symlinkat(target, parent.number(), name.c_str()) != 0 && errno != EEXIST)
    return failure("symlink " + path);
  return core::ok_status();
}

core::Result<Descriptor> find_source(const Bind& bind) {
  if (bind.exact) return paths::find_exact(bind.from);
  const auto [above, name] = paths::split_last(bind.from);
  return paths::find({above, name}, paths::Links::last);
}

Status bind(int root, const Bind& bind) {
  const auto source = find_source(bind);
  if (!source.ok()) return bind.exact ? Status(source.error()) : core::ok_status();
  struct stat info {};
  if (::fstat(source->number(), &info) != 0) return failure("stat " + bind.from);
  if (S_ISLNK(info.st_mode)) return link_again(root, source->number(), bind.to);
  TRY(make_mount_point(root, bind.to, S_ISDIR(info.st_mode)));
  // A volume goes on the job's own file; a file of the system gives way to it.
  const bool is_own = is_merged_file(root, bind.to);
  if (is_own && !bind.exact) return core::ok_status();
  TRY(const auto target, paths::find(root, bind.to, is_own ? paths::Links::follow : paths::Links::refuse));
  TRY(paths::bind(source->number(), target.number(), {.read_only = bind.read_only, .devices = bind.devices},
                  bind.to));
  return core::ok_status();
}

// Mounts a directory of the host. What the job has put at the same path stays visible in it.
Status bind_system_directory(int root, const Bind& item) {
  const auto own = paths::find_directory(root, item.to);
  const auto host = find_source(item);
  struct stat info {};
  const bool is_directory = host.ok() && ::fstat(host->number(), &info) == 0 && S_ISDIR(info.st_mode);
  if (!is_directory || !own.ok() || paths::list(own->number()).empty()) return bind(root, item);
  return mount_merged(root, host->number(), own->number(), item.to);
}

// The host's directories are read-only, so a mount point that they lack is made in the task's own.
Status make_missing_mount_points(int root, const Isolation& isolation) {
  for (const auto& volume : isolation.binds)
    for (const auto& system : isolation.binds) {
      if (!volume.exact || system.exact || !volume.to.starts_with(system.to + "/")) continue;
      if (paths::find({system.from, volume.to.substr(system.to.size() + 1)}, paths::Links::last).ok())
        continue;
      TRY(const auto source, find_source(volume));
      struct stat info {};
      if (::fstat(source.number(), &info) != 0) return failure("stat " + volume.from);
      TRY(make_mount_point(root, volume.to, S_ISDIR(info.st_mode)));
    }
  return core::ok_status();
}

Status mount_fresh(int root, const std::string& path, const char* type, unsigned long flags,
                   const char* options) {
  TRY(const auto target, paths::make_directory(root, path, {.mode = 0755, .uid = {}, .gid = {}}));
  return paths::mount_new(target.number(), type, type, flags, options, path);
}

Status make_devices(int root) {
  TRY(mount_fresh(root, "/dev", "tmpfs", MS_NOSUID | MS_NOEXEC, "mode=755,size=64k"));
  TRY(const auto dev, paths::find_directory(root, "/dev"));
  const struct {
    const char* name;
    unsigned major, minor;
  } devices[] = {{"null", 1, 3},   {"zero", 1, 5},    {"full", 1, 7},
                 {"random", 1, 8}, {"urandom", 1, 9}, {"tty", 5, 0}};
  for (const auto& device : devices) {
    if (::mknodat(dev.number(), device.name, S_IFCHR | 0666, ::makedev(device.major, device.minor)) != 0)
      return failure(std::string("mknod /dev/") + device.name);
    TRY(const auto made, paths::find(dev.number(), device.name));
    TRY(paths::set_owner(made.number(), {.mode = 0666, .uid = {}, .gid = {}}, device.name));
  }
  const std::pair<const char*, const char*> links[] = {{"/proc/self/fd", "fd"},
                                                       {"/proc/self/fd/0", "stdin"},
                                                       {"/proc/self/fd/1", "stdout"},
                                                       {"/proc/self/fd/2", "stderr"},
                                                       {"pts/ptmx", "ptmx"}};
  for (const auto& [to, name] : links)
    if (::symlinkat(to, dev.number(), name) != 0) return failure(std::string("symlink /dev/") + name);
  TRY(mount_fresh(root, "/dev/pts", "devpts", MS_NOSUID | MS_NOEXEC, "newinstance,ptmxmode=0666,mode=0620"));
  TRY(mount_fresh(root, "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=1777,size=64m"));
  // Fails if the kernel has no message queues.
  (void)mount_fresh(root, "/dev/mqueue", "mqueue", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
  return core::ok_status();
}

// Makes the files in /proc that control the whole machine read-only.
Status mount_proc(int root) {
  TRY(mount_fresh(root, "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr));
  for (const char* path : {"/proc/sys", "/proc/sysrq-trigger", "/proc/irq", "/proc/bus"}) {
    const auto target = paths::find(root, path);
    if (target.ok()) TRY(paths::bind(target->number(), target->number(), {.read_only = true}, path));
  }
  if (paths::find(root, "/proc/kcore").ok()) TRY(bind(root, {"/dev/null", "/proc/kcore", false}));
  return core::ok_status();
}

Status swap_root(int root) {
  if (::fchdir(root) != 0) return failure("chdir to the task's root");
  // This puts the old root on top of the new one, where it is then unmounted (pivot_root(2), NOTES).
  if (::syscall(SYS_pivot_root, ".", ".") != 0) return failure("pivot_root");
  if (::umount2(".", MNT_DETACH) != 0) return failure("unmount of the host's root");
  if (::chdir("/") != 0) return failure("chdir /");
  return core::ok_status();
}

}  // namespace

Status separate_children(const Isolation& isolation) {
  int flags = 0;
  if (isolation.private_pids) flags |= CLONE_NEWPID;
  if (isolation.private_ipc) flags |= CLONE_NEWIPC;
  if (flags != 0 && ::unshare(flags) != 0) return failure("unshare");
  return core::ok_status();
}

Status join_network(const std::string& file, const std::string& hostname) {
  if (!file.empty()) {
    const Descriptor space(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
    if (space.number() < 0) return failure("open " + file);
    if (::setns(space.number(), CLONE_NEWNET) != 0) return failure("join the network of " + file);
  }
  if (hostname.empty()) return core::ok_status();
  if (::unshare(CLONE_NEWUTS) != 0) return failure("unshare hostname");
  if (::sethostname(hostname.data(), hostname.size()) != 0) return failure("set hostname " + hostname);
  return core::ok_status();
}

Status enter_root(const Isolation& isolation) {
  if (::unshare(CLONE_NEWNS) != 0) return failure("unshare mounts");
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return failure("make mounts private");
  // pivot_root needs a mount point, so the directory is bound to itself, with everything mounted inside.
  TRY(const auto directory, paths::find_exact(isolation.root));
  TRY(const auto root, paths::bind(directory.number(), directory.number(), {}, isolation.root));
  const auto is_device = [](const Bind& item) { return item.to.starts_with("/dev/"); };
  TRY(make_missing_mount_points(root.number(), isolation));
  for (const auto& item : isolation.binds)
    if (!is_device(item))
      TRY(item.exact ? bind(root.number(), item) : bind_system_directory(root.number(), item));
  TRY(make_devices(root.number()));
  for (const auto& item : isolation.binds)
    if (is_device(item)) TRY(bind(root.number(), item));
  TRY(mount_fresh(root.number(), "/sys", "sysfs", MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_RDONLY, nullptr));
  TRY(mount_proc(root.number()));
  return swap_root(root.number());
}

Status bound_capabilities(std::uint64_t keep) {
  for (int capability = 0; capability < 64; ++capability) {
    if ((keep >> capability & 1) != 0) continue;
    if (::prctl(PR_CAPBSET_DROP, capability, 0, 0, 0) == 0) continue;
    if (errno == EINVAL) break;  // the kernel has no more capabilities
    return failure("drop capability " + std::to_string(capability));
  }
  // Root also gets the inheritable ones, whatever the bounding set is. AmbientCapabilities in a unit sets
  // them.
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[2] = {};
  if (::syscall(SYS_capget, &header, sets) != 0) return failure("read capabilities");
  sets[0].inheritable &= static_cast<std::uint32_t>(keep);
  sets[1].inheritable &= static_cast<std::uint32_t>(keep >> 32);
  if (::syscall(SYS_capset, &header, sets) != 0) return failure("drop inheritable capabilities");
  return core::ok_status();
}

Status forbid_new_privileges() {
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return failure("set no_new_privs");
  return core::ok_status();
}

Identity with_own_group(Identity user, int unique) {
  if (std::find(user.groups.begin(), user.groups.end(), user.gid) == user.groups.end())
    user.groups.push_back(user.gid);
  user.gid = kOwnGroupsFrom + static_cast<std::uint32_t>(unique);
  return user;
}

Status become(const Identity& user) {
  if (user.uid == UINT32_MAX || user.gid == UINT32_MAX)  // the kernel would leave this process root
    return core::invalid(std::to_string(UINT32_MAX) + " is not a user or group number");
  const std::vector<gid_t> groups(user.groups.begin(), user.groups.end());
  if (::setgroups(groups.size(), groups.data()) != 0) return failure("setgroups");
  if (::setresgid(user.gid, user.gid, user.gid) != 0) return failure("setgid " + std::to_string(user.gid));
  if (::setresuid(user.uid, user.uid, user.uid) != 0) return failure("setuid " + std::to_string(user.uid));
  return core::ok_status();
}

Status become_with_capabilities(const Identity& user, std::uint64_t ambient) {
  for (int capability = 0; capability < 64; ++capability)
    if (::prctl(PR_CAPBSET_READ, capability, 0, 0, 0) != 1) ambient &= ~(std::uint64_t{1} << capability);
  if (ambient == 0 || user.uid == 0) return become(user);
  if (::prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) != 0) return failure("keep capabilities");
  TRY(become(user));
  const auto low = static_cast<std::uint32_t>(ambient), high = static_cast<std::uint32_t>(ambient >> 32);
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[2] = {{low, low, low}, {high, high, high}};
  if (::syscall(SYS_capset, &header, sets) != 0) return failure("set capabilities");
  for (int capability = 0; capability < 64; ++capability)
    if ((ambient >> capability & 1) != 0 &&
        ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0) != 0)
      return failure("pass on capability " + std::to_string(capability));
  return core::ok_status();
}

}  // namespace agent::client
