// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/process.h"

#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "agent/client/artifacts/authorities.h"
#include "agent/client/artifacts/fetch.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/executor/inherited.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/executor/posix.h"
#include "agent/client/remove_tree.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::model::Getter;
using posix::Descriptor;

constexpr const char* kWork = "/tmp/.artifact";
// Directories that the process needs for programs, libraries, name resolution and certificates.
constexpr const char* kSystem[] = {
    "/bin", "/etc", "/lib", "/lib32", "/lib64", "/run/resolvconf", "/run/systemd/resolve", "/sbin", "/usr"};

Result<FetchOrder> read_order() {
  std::string text;
  char buffer[4096];
  for (ssize_t n = 0; (n = ::read(STDIN_FILENO, buffer, sizeof buffer)) != 0;) {
    if (n < 0 && errno != EINTR) return posix::failure("read");
    if (n > 0) text.append(buffer, static_cast<std::size_t>(n));
  }
  TRY(const auto document, core::json::parse(text));
  FetchOrder order;
  TRY(core::decode(document.root(), order));
  return order;
}

bool is_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory + "/");
}

// Opens a path on this node with the rights of the task's user. Directories of the agent and of other tasks
// are refused.
Result<Descriptor> open_local(const std::string& path, const FetchOrder& order) {
  if (order.uid) {
    if (::setgroups(0, nullptr) != 0) return posix::failure("setgroups");
    ::setfsgid(*order.gid);
    ::setfsuid(*order.uid);
  }
  Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  const auto opened = file.number() < 0 ? Status(posix::failure("open " + path)) : core::ok_status();
  if (order.uid) {
    ::setfsuid(0);
    ::setfsgid(0);
  }
  TRY(opened);
  char real[PATH_MAX] = "";
  if (::readlink(("/proc/self/fd/" + std::to_string(file.number())).c_str(), real, sizeof real - 1) < 0)
    return posix::failure("readlink");
  for (const auto& hidden : order.hidden)
    if (is_below(real, hidden) || is_below(hidden, real))
      return Error{Errc::denied, path + " is the agent's own"};
  return file;
}

class Worker {
 public:
  Worker(const FetchOrder& order, const core::model::Artifact& artifact)
      : order_(order), artifact_(artifact) {}

  Status run() {
    TRY(const auto source, core::model::parse_artifact_source(artifact_.source, artifact_.options));
    const bool shared = is_below(artifact_.destination, order_.shared_dir);
    base_ = shared ? order_.shared_dir : order_.task_dir;
    if (!is_below(artifact_.destination, base_))
      return Error{Errc::denied, "its destination is outside of the task's directory"};
    TRY(remove_tree(base_ + kWork));
    TRY(make_work());
    const auto begun = std::chrono::steady_clock::now();
    const auto done = in_child([&]() -> Status { return work(source, shared); });
    (void)remove_tree(base_ + kWork);
    if (!order_.isolated_root.empty()) (void)remove_tree(order_.isolated_root);
    const bool limited = order_.limits.time > core::Duration::zero();
    if (!done.ok() && limited && std::chrono::steady_clock::now() - begun >= order_.limits.time)
      return Error{Errc::timeout, "it was not there within " + core::format_duration(order_.limits.time)};
    return done;
  }

 private:
  Status make_work() const {
    TRY(const auto base, posix::open_directory(base_));
    TRY(posix::make_beneath(base.number(), kWork, 0700));
    TRY(const auto work, posix::open_beneath(base.number(), kWork, O_RDONLY | O_DIRECTORY));
    if (order_.uid && ::fchown(work.number(), *order_.uid, *order_.gid) != 0) return posix::failure("chown");
    return core::ok_status();
  }

  // Runs in the child process.
  Status work(const core::model::ArtifactSource& source, bool shared) {
    const int parent = ::getppid();
    FetchPlace place;
    place.destination =
        artifact_.destination.substr(std::min(base_.size() + 1, artifact_.destination.size()));
    if (place.destination.empty()) place.destination = ".";
    Descriptor local(-1);
    const bool on_node = source.url.starts_with('/') || source.url.starts_with("file://");
    const auto path = source.url.starts_with("file://") ? source.url.substr(7) : source.url;
    if (on_node) {
      TRY(local, open_local(path, order_));
    }
    place.local = local.number();
    if (!order_.isolated_root.empty()) {
      TRY(enter(source.getter == Getter::git && on_node ? path : ""));
      base_ = shared ? kSharedRoot : kTaskRoot;
    }
    place.work = base_ + kWork;
    TRY(const auto base, posix::open_directory(base_));
    place.base = base.number();
    TRY(const auto work, posix::open_beneath(place.base, kWork, O_RDONLY | O_DIRECTORY));
    if (::fchdir(work.number()) != 0) return posix::failure("chdir");
    TRY(give_up_rights(parent));
    return fetch(artifact_, source, place, order_.limits);
  }

  // Certificate authorities and a repository on this node must be visible in the isolated root under their
  // own paths.
  Status enter(const std::string& repository) const {
    Isolation isolation{.root = order_.isolated_root, .binds = {}};
    for (const char* each : kSystem) isolation.binds.push_back({each, each, true});
    isolation.binds.push_back({order_.task_dir, kTaskRoot, false});
    isolation.binds.push_back({order_.shared_dir, kSharedRoot, false});
    for (const char* variable : {kAuthorityDirectory, kAuthorityFile}) {
      const auto path = authorities(variable);
      const auto has_it = [&](const Bind& bind) { return is_below(path, bind.to); };
      char real[PATH_MAX] = "";
      if (std::none_of(isolation.binds.begin(), isolation.binds.end(), has_it) &&
          ::realpath(path.c_str(), real) != nullptr)
        isolation.binds.push_back({real, path, true});
    }
    if (!repository.empty()) isolation.binds.push_back({repository, repository, true});
    TRY(posix::make_directories(isolation.root, 0755));
    return enter_root(isolation);
  }

  Status give_up_rights(int parent) const {
    if (::geteuid() == 0) TRY(bound_capabilities(0));
    if (order_.uid) TRY(become({*order_.uid, *order_.gid, {}}));
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return posix::failure("give up new rights");
    ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    if (::getppid() != parent) return Error{Errc::unavailable, "it is not wanted any more"};
    ::umask(022);
    ::alarm(static_cast<unsigned>(std::chrono::ceil<std::chrono::seconds>(order_.limits.time).count()));
    return core::ok_status();
  }

  const FetchOrder& order_;
  const core::model::Artifact& artifact_;
  std::string base_;
};

bool passing(Errc code) {
  return code == Errc::unavailable || code == Errc::timeout || code == Errc::io || code == Errc::no_space ||
         code == Errc::busy;
}

bool say(const FetchWord& word) {
  const auto line = core::to_compact_json(word) + "\n";
  return ::write(STDOUT_FILENO, line.data(), line.size()) == static_cast<ssize_t>(line.size());
}

}  // namespace

int artifacts_main() {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  ::prctl(PR_SET_NAME, "nomad-artifacts", 0, 0, 0);
  ::signal(SIGPIPE, SIG_IGN);
  shed_privileged_treatment();
  leave_keyring();
  const auto order = read_order();
  if (!order.ok()) {
    std::fputs("nomad artifacts is started by the agent, not by hand\n", stderr);
    return 1;
  }
  for (const auto& artifact : order->artifacts) {
    const auto done = Worker(*order, artifact).run();
    if (!say({.error = done.ok() ? "" : done.error().detail,
              .again = !done.ok() && passing(done.error().code)}) ||
        !done.ok())
      return 0;
  }
  return 0;
}

}  // namespace agent::client
