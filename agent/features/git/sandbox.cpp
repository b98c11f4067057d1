// SPDX-License-Identifier: MPL-2.0
#include "agent/features/git/sandbox.h"

#include <fcntl.h>
#include <grp.h>
#include <link.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <format>

#include "agent/client/executor/isolation.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/posix.h"
#include "core/base/limits/git.h"
#include "net/uv/processes/child.h"

namespace agent::git {
namespace {

namespace fs = std::filesystem;
namespace paths = client::paths;
namespace posix = client::posix;
using net::uv::Descriptor;

constexpr const char* kSystemFolders[] = {"/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64"};
// Certificates of CAs, and the settings of buildah. The rest of /etc may have secrets that all users can
// read.
constexpr const char* kSystemSettings[] = {"/etc/alternatives",    "/etc/ld.so.cache",  "/etc/ssl/certs",
                                           "/etc/ssl/openssl.cnf", "/etc/pki/ca-trust", "/etc/pki/tls/certs",
                                           "/etc/crypto-policies", "/etc/containers"};
constexpr const char* kSandboxDevices[] = {"/dev/null",   "/dev/zero",    "/dev/full",
                                           "/dev/random", "/dev/urandom", "/dev/tty"};
// ssh looks up its user, and buildah the one that it believes has made the namespace.
constexpr std::pair<const char*, const char*> kSandboxFiles[] = {
    {"passwd", "root:x:0:0::/tmp:/bin/sh\nbuild:x:1:1::/tmp:/bin/sh\n"},
    {"group", "root:x:0:\n"},
    {"nsswitch.conf", "hosts: files dns\n"}};

core::Status checked(int result, std::string_view what) {
  return result == 0 ? core::ok_status() : posix::failure(what);
}

// The sandbox runs this program again. One that was built from source may have GCC's libraries in another
// place.
std::vector<std::string> libraries_outside_system() {
  std::vector<std::string> out;
  ::dl_iterate_phdr(
      [](dl_phdr_info* object, std::size_t, void* found) {
        const std::string_view path = object->dlpi_name;
        const auto is_in = [&](const char* folder) { return path.starts_with(std::string(folder) + "/"); };
        if (path.starts_with('/') && std::ranges::none_of(kSystemFolders, is_in))
          static_cast<std::vector<std::string>*>(found)->emplace_back(path);
        return 0;
      },
      &out);
  return out;
}

// The root is a new file system that only this process has, so its paths need no care.
class RootBuilder {
 public:
  explicit RootBuilder(std::string root) : root_(std::move(root)) {}

  core::Status bind(const std::string& from, const std::string& to, const paths::BindRules& rules) const {
    const Descriptor source(::open(from.c_str(), O_PATH | O_CLOEXEC));
    if (source.number() < 0) return posix::failure("open " + from);
    const auto [above, name] = paths::split_last(root_ + to);
    std::error_code ignored;
    TRY(posix::make_directories(fs::is_directory(from, ignored) ? root_ + to : above, 0755));
    if (!posix::exists(root_ + to)) TRY(posix::replace_file(above, name, "", false));
    const Descriptor target(::open((root_ + to).c_str(), O_PATH | O_CLOEXEC));
    TRY(paths::bind(source.number(), target.number(), rules, to));
    return core::ok_status();
  }

  core::Status mount(const char* type, const std::string& to, unsigned long flags,
                     const char* options) const {
    TRY(posix::make_directories(root_ + to, 0755));
    return checked(::mount(type, (root_ + to).c_str(), type, flags, options), "mount " + to);
  }

  core::Status link(const std::string& text, const std::string& to) const {
    return checked(::symlink(text.c_str(), (root_ + to).c_str()), "link " + to);
  }

  core::Status add_system() const {
    std::error_code ignored;
    for (const auto* folder : kSystemFolders)
      if (fs::is_symlink(folder, ignored))
        TRY(link(fs::read_symlink(folder, ignored), folder));
      else if (posix::exists(folder))
        TRY(bind(folder, folder, {.read_only = true}));
    TRY(posix::make_directories(root_ + "/etc", 0755));
    for (const auto* path : kSystemSettings)
      if (posix::exists(path)) TRY(bind(path, path, {.read_only = true}));
    for (const auto& [name, text] : kSandboxFiles) {
      TRY(posix::replace_file(root_ + "/etc", name, text, false));
      TRY(checked(::chmod((root_ + "/etc/" + name).c_str(), 0644), "chmod"));
    }
    TRY(mount("tmpfs", "/dev", MS_NOSUID, "mode=755"));
    for (const auto* device : kSandboxDevices) TRY(bind(device, device, {.devices = true}));
    const auto own = std::format("mode=755,uid={0},gid={0}", kSandboxFirstId);
    for (const auto* folder : {"/tmp", "/run", "/var"}) TRY(mount("tmpfs", folder, 0, own.c_str()));
    for (const auto& library : libraries_outside_system()) TRY(bind(library, library, {.read_only = true}));
    return core::ok_status();
  }

  core::Status add_processes() const {
    TRY(mount("proc", "/proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr));
    TRY(mount("sysfs", "/sys", MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_RDONLY, nullptr));
    TRY(mount("devpts", "/dev/pts", MS_NOSUID | MS_NOEXEC, "newinstance,ptmxmode=666"));
    TRY(mount("tmpfs", "/dev/shm", 0, "mode=1777"));
    TRY(link("pts/ptmx", "/dev/ptmx"));
    TRY(link("/proc/self/fd", "/dev/fd"));
    TRY(link("/proc/self/fd/0", "/dev/stdin"));
    TRY(link("/proc/self/fd/1", "/dev/stdout"));
    return link("/proc/self/fd/2", "/dev/stderr");
  }

 private:
  std::string root_;
};

core::Status enter_sandbox_root(const Sandbox& sandbox) {
  TRY(checked(::unshare(CLONE_NEWNS | CLONE_NEWIPC), "unshare"));
  TRY(checked(::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr), "make mounts private"));
  const RootBuilder root(sandbox.root);
  TRY(root.mount("tmpfs", "", MS_NOSUID | MS_NODEV, "mode=755"));
  TRY(root.add_system());
  if (sandbox.builds) TRY(root.add_processes());
  // buildah cannot mount parts of these again if nosuid or nodev is locked. Neither is needed: the sandbox
  // can make no device, and only its own users own files there.
  for (const auto& one : sandbox.mounts)
    TRY(root.bind(one.from, one.to, {.read_only = !one.writable, .set_user_id = true, .devices = true}));
  TRY(checked(::chdir(sandbox.root.c_str()), "enter the root"));
  TRY(checked(static_cast<int>(::syscall(SYS_pivot_root, ".", ".")), "pivot_root"));
  TRY(checked(::umount2(".", MNT_DETACH), "detach the node's root"));
  return checked(::chdir("/"), "enter the root");
}

// The mounts are made before the user namespace, so the kernel locks them and their flags against its root.
// Returns only on failure.
core::Status become_sandbox(const Sandbox& sandbox, int program, int parent) {
  ::umask(022);
  TRY(enter_sandbox_root(sandbox));
  TRY(checked(::setgroups(0, nullptr), "setgroups"));
  TRY(checked(::unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWUTS), "make a user namespace"));
  char mapped = 0;
  if (::write(parent, &mapped, 1) != 1 || ::read(parent, &mapped, 1) != 1)
    return core::invalid("no users were mapped");
  TRY(checked(::setresgid(0, 0, 0), "setresgid"));
  TRY(checked(::setresuid(0, 0, 0), "setresuid"));
  const rlimit processes{core::limits::kBuildProcessesMax, core::limits::kBuildProcessesMax};
  (void)::setrlimit(RLIMIT_NPROC, &processes);  // it fails if the limit is lower already
  if (!sandbox.builds) TRY(client::forbid_new_privileges());
  TRY(checked(::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0), "set parent death signal"));
  if (pollfd gone{parent, POLLRDHUP, 0}; ::poll(&gone, 1, 0) != 0) return core::invalid("the task has ended");
  ::fexecve(program, net::uv::exec_array(sandbox.args).data(), net::uv::exec_array(sandbox.env).data());
  return posix::failure("start the program");
}

core::Status map_sandbox_users(int pid, int child) {
  char ready = 0;
  if (::read(child, &ready, 1) != 1) return core::Error{core::Errc::io, "the sandbox could not be made"};
  const auto map = "0 " + std::to_string(kSandboxFirstId) + " " + std::to_string(kSandboxIds) + "\n";
  for (const std::string file : {"/uid_map", "/gid_map"})
    TRY(posix::write_file("/proc/" + std::to_string(pid) + file, map));
  return ::write(child, &ready, 1) == 1 ? core::ok_status() : posix::failure("start the sandbox");
}

// The child is the first process of a PID namespace, so that its end ends all others.
core::Result<int> fork_as_first_process() {
  const Descriptor own(::open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC));
  TRY(checked(::unshare(CLONE_NEWPID), "make a PID namespace"));
  const int pid = ::fork();
  if (pid < 0) return posix::failure("fork");
  if (pid > 0) TRY(checked(::setns(own.number(), CLONE_NEWPID), "return to the PID namespace"));
  return pid;
}

}  // namespace

core::Result<net::uv::ProcessExit> run_in_sandbox(const Sandbox& sandbox) {
  const Descriptor program(::open("/proc/self/exe", O_PATH | O_CLOEXEC));
  int ends[2];
  TRY(checked(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), "socketpair"));
  const Descriptor ours(ends[0]);
  std::optional<Descriptor> theirs(ends[1]);
  TRY(const int pid, fork_as_first_process());
  if (pid == 0) {
    ::close(ours.number());
    const auto failed = become_sandbox(sandbox, program.number(), theirs->number());
    std::fprintf(stderr, "Error: %s\n", failed.error().detail.c_str());
    ::_exit(1);
  }
  theirs.reset();
  net::uv::Child child(pid);
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  if (process.number() < 0) return posix::failure("pidfd_open");
  TRY(map_sandbox_users(pid, ours.number()));
  pollfd ended{process.number(), POLLIN, 0};
  const auto ms = sandbox.timeout ? static_cast<int>(*sandbox.timeout / std::chrono::milliseconds(1)) : -1;
  if (::poll(&ended, 1, ms) == 0)
    return core::Error{core::Errc::timeout,
                       "it has taken longer than " + core::format_duration(*sandbox.timeout)};
  return child.wait();
}

}  // namespace agent::git
