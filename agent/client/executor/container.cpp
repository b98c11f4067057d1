// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/container.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>

#include "agent/client/executor/attended.h"
#include "agent/client/executor/descriptors.h"
#include "agent/client/executor/rootfs.h"
#include "agent/client/executor/signals.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/remove_tree.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/oci/runtime_config.h"

namespace agent::client {
namespace {

using core::Status;
using posix::Descriptor;

constexpr int kRuntimeTimeoutMs = 120'000;

struct RuntimeLogLine {
  std::string level, text;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("level", &RuntimeLogLine::level);
    visit("msg", &RuntimeLogLine::text);
  }
};

// Only the mount that has the bundle stops propagating; volumes that are to propagate are mounts of their
// own.
Status hide_mounts_below(std::string path) {
  if (::unshare(CLONE_NEWNS) != 0) return posix::failure("unshare mounts");
  while (::mount(nullptr, path.empty() ? "/" : path.c_str(), nullptr, MS_SLAVE, nullptr) != 0) {
    if (errno != EINVAL || path.empty()) return posix::failure("make a mount private");
    path.resize(path.rfind('/'));
  }
  return core::ok_status();
}

// A runtime would wait for ever on a FIFO of that name.
core::Result<std::string> user_file(int root, const std::string& path) {
  const auto found = paths::find(root, path, paths::Links::in_root);
  if (!found.ok()) return std::string();
  TRY(const auto file, paths::open_found(found->number(), O_RDONLY, "the image's " + path));
  return paths::read_all(file.number(), core::limits::kImageUserFileBytesMax, path);
}

// A new volume gets its name only when it is filled and synced, as another container may want it at the same
// time.
core::Result<std::string> named_volume(const ContainerLaunch& container, const core::oci::Mount& mount,
                                       int root) {
  auto path = container.volumes + "/" + mount.source;
  if (posix::exists(path)) return path;
  const auto fresh = container.volumes + "/." + container.id;
  TRY(posix::make_directories(container.volumes, 0700));
  TRY(paths::remove_tree(fresh));
  TRY(posix::make_directories(fresh, 0755));
  if (const auto seed = paths::find(root, mount.target + "/.", paths::Links::in_root);
      mount.fill && seed.ok())
    TRY(copy_layer(paths::through(seed->number()), fresh));
  if (const Descriptor filled(::open(fresh.c_str(), O_RDONLY | O_CLOEXEC)); ::syncfs(filled.number()) != 0)
    return posix::failure("sync " + fresh);
  if (::rename(fresh.c_str(), path.c_str()) != 0 && !posix::exists(path))
    return posix::failure("rename " + fresh);
  TRY(paths::remove_tree(fresh));
  return path;
}

// A volume that ends with the container is its own directory, mounted again: that stays writable in a
// read-only root, and costs no copy.
Status make_source(const ContainerLaunch& container, core::oci::Mount& mount, int root,
                   const std::string& spare) {
  if (mount.type == "bind" && mount.fill && !posix::exists(mount.source))
    return posix::make_directories(mount.source, 0755);
  if (mount.type != "volume") return core::ok_status();
  mount.type = "bind";
  if (!mount.source.empty()) {
    TRY(mount.source, named_volume(container, mount, root));
    return core::ok_status();
  }
  mount.source = mount.fill ? container.bundle + spare : container.scratch + spare;
  TRY(posix::make_directories(mount.source, 0755));
  if (!mount.fill) return core::ok_status();
  TRY(const auto own, paths::make_directory_in_root(root, mount.target));
  if (::mount(paths::through(own.number()).c_str(), mount.source.c_str(), nullptr, MS_BIND, nullptr) != 0)
    return posix::failure("mount the volume at " + mount.target);
  return core::ok_status();
}

Status write_bundle(const ContainerLaunch& container) {
  TRY(auto plan, core::from_json<core::oci::Plan>(container.plan, {.bytes = container.plan.size()}));
  const auto rootfs = container.bundle + "/rootfs";
  TRY(posix::make_directories(rootfs, 0755));
  TRY(const auto exact, paths::exact_path({container.bundle, ""}));
  TRY(hide_mounts_below(exact));
  TRY(mount_rootfs(container.layers, container.scratch, rootfs));
  if (::chdir(container.bundle.c_str()) != 0) return posix::failure("chdir " + container.bundle);
  TRY(const auto root, paths::open_root(rootfs));
  core::oci::UserFiles users;
  TRY(users.passwd, user_file(root.number(), "/etc/passwd"));
  TRY(users.group, user_file(root.number(), "/etc/group"));
  for (std::size_t i = 0; i < plan.mounts.size(); ++i)
    TRY(make_source(container, plan.mounts[i], root.number(), "/volume-" + std::to_string(i)));
  TRY(const auto config, core::oci::runtime_config(plan, users));
  return posix::replace_file(container.bundle, "config.json", config, false);
}

core::Error runtime_failure(const ContainerLaunch& container) {
  std::string why = "the OCI runtime failed without an error message";
  const auto log = posix::read_file(container.bundle + "/log");
  const auto text = log.ok() ? *log : "";
  for (const auto line : core::ascii::fields(text, "\n"))
    if (const auto reported = core::from_json<RuntimeLogLine>(line);
        reported.ok() && reported->level != "warning")
      why = reported->text;
  const bool of_program =
      why.find("exec: \"") != std::string::npos || why.find("executable") != std::string::npos;
  return {of_program ? core::Errc::invalid : core::Errc::io,
          (of_program ? "the container's program cannot be started: " : "the container cannot be started: ") +
              why};
}

}  // namespace

core::Error become_runtime(const ContainerLaunch& container) {
  if (const auto written = write_bundle(container); !written.ok()) return written.error();
  std::vector<std::string> words{container.runtime,
                                 "--root",
                                 container.states,
                                 "--log",
                                 container.bundle + "/log",
                                 "--log-format",
                                 "json",
                                 "run",
                                 "--detach",
                                 "--bundle",
                                 container.bundle,
                                 "--pid-file",
                                 container.bundle + "/pid"};
  if (container.terminal) words.insert(words.end(), {"--console-socket", container.bundle + "/console"});
  words.push_back(container.id);
  std::vector<char*> arguments;
  for (auto& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  std::string path = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";
  ::execve(arguments[0], arguments.data(), std::array<char*, 2>{path.data(), nullptr}.data());
  return posix::failure("exec " + container.runtime);
}

core::Result<int> await_runtime(const ContainerLaunch& container, int runtime) {
  const Descriptor life(open_life(runtime));
  if (pollfd end{life.number(), POLLIN, 0}; end.fd >= 0 && ::poll(&end, 1, kRuntimeTimeoutMs) == 0)
    signal_process(runtime, SIGKILL);
  int status = 0;
  while (::waitpid(runtime, &status, 0) < 0 && errno == EINTR) {
  }
  const auto text = posix::read_file(container.bundle + "/pid");
  const auto pid = text.ok() ? core::parse_integer<int>(text->substr(0, text->find('\n'))) : std::nullopt;
  if (status != 0 || pid.value_or(0) <= 1) return runtime_failure(container);
  return *pid;
}

// Without --process, crun takes only a part of the container's settings, and runtimes differ in which.
core::Result<RuntimeExec> runtime_exec(std::vector<std::string> words, bool terminal) {
  constexpr std::size_t kBundle = 3;
  if (words.size() < kBundle + 2) return core::invalid("no command to run in the container was given");
  const auto bundle = words[kBundle];
  TRY(const auto config, posix::read_file(bundle + "/config.json"));
  TRY(const auto text, core::oci::exec_process(config, {words.begin() + kBundle + 1, words.end()}, terminal));
  Descriptor process(::memfd_create("process.json", MFD_CLOEXEC));
  TRY(posix::write_all(process.number(), text, "process.json"));
  words.resize(kBundle);
  words.insert(
      words.end(),
      {"exec", "--process", "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(process.number()),
       bundle.substr(bundle.rfind('/') + 1)});
  return RuntimeExec{std::move(process), std::move(words)};
}

core::Result<Descriptor> listen_for_terminal(const ContainerLaunch& container) {
  Descriptor listener(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  (container.bundle + "/console").copy(address.sun_path, sizeof address.sun_path - 1);
  if (::bind(listener.number(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener.number(), 1) != 0)
    return posix::failure("listen for a terminal");
  return listener;
}

core::Result<Descriptor> receive_terminal(int listener) {
  const Descriptor connection(::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC));
  int terminal = -1;
  if (!receive_descriptors(connection.number(), {&terminal, 1}))
    return core::Error{core::Errc::io, "the OCI runtime did not provide a terminal"};
  return Descriptor(terminal);
}

}  // namespace agent::client
