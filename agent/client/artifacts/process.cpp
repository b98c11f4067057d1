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
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/artifacts/deliver.h"
#include "agent/client/artifacts/fetch.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/executor/inherited.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/paths/node_file.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::model::Getter;
using posix::Descriptor;

constexpr const char* kWorkInRoot = "/artifact";  // the work directory in the isolated root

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

// Finds a path on this node with the rights of the fetching user. Files and directories of the agent and of
// other tasks are refused.
Result<Descriptor> find_local(const std::string& path, const FetchOrder& order) {
  if (order.uid) {
    if (::setgroups(0, nullptr) != 0) return posix::failure("setgroups");
    ::setfsgid(*order.gid);
    ::setfsuid(*order.uid);
  }
  auto file = paths::find_on_node(path);
  if (order.uid) {
    ::setfsuid(0);
    ::setfsgid(0);
  }
  if (!file.ok()) return file;
  for (const auto& hidden : order.hidden)
    if (const auto own = paths::find({hidden, ""});
        own.ok() &&
        (paths::is_inside(file->number(), own->number()) || paths::is_inside(own->number(), file->number())))
      return Error{Errc::denied, path + " belongs to the agent and cannot be the source of an artifact"};
  return file;
}

class Worker {
 public:
  Worker(const FetchOrder& order, const core::model::Artifact& artifact)
      : order_(order), artifact_(artifact) {}

  Status run() {
    TRY(const auto source, core::model::parse_artifact_source(artifact_.source, artifact_.options));
    if (order_.prefetch) return prefetch(source);
    const auto& within =
        is_below(artifact_.destination, order_.shared_dir) ? order_.shared_dir : order_.task_dir;
    if (!is_below(artifact_.destination, within))
      return Error{Errc::denied, "the artifact's destination is outside the task's directory"};
    const auto [alloc, name] = paths::split_last(within);
    TRY(const auto base, paths::find_directory({alloc, name}));
    TRY(const auto tmp, paths::make_directory(base.number(), "tmp", {.mode = 01777, .uid = {}, .gid = {}}));
    // The tasks of a group share alloc/tmp, and fetch at the same time.
    const auto work_name = ".artifact-" + core::to_hex(core::digest({order_.task_dir}));
    TRY(paths::remove_tree(tmp.number(), work_name));
    const bool cached = take_cached(tmp.number(), work_name);
    TRY(const auto work,
        paths::make_directory(tmp.number(), work_name, {.mode = 0700, .uid = order_.uid, .gid = order_.gid}));
    auto done = cached ? core::ok_status() : fetch_in_time(source, work.number());
    if (done.ok()) {
      const auto destination = paths::place_below(within, artifact_.destination).path;
      done = deliver({.work = work.number(),
                      .part = source.subdir,
                      .mode = artifact_.mode,
                      .base = base.number(),
                      .destination = destination},
                     order_);
    }
    (void)paths::remove_tree(tmp.number(), work_name);
    if (!order_.isolated_root.empty()) (void)paths::remove_tree(order_.isolated_root);
    return done;
  }

 private:
  // The download gets its name only when it is whole.
  Status prefetch(const core::model::ArtifactSource& source) const {
    const auto [in_control, name] = paths::split_last(order_.cached);
    TRY(posix::make_directories(in_control, 0700));
    TRY(const auto cache, paths::open_root(in_control));
    if (paths::find_directory(cache.number(), name).ok()) return core::ok_status();
    TRY(paths::remove_tree(cache.number(), "partial"));
    TRY(const auto work, paths::make_directory(cache.number(), "partial",
                                               {.mode = 0700, .uid = order_.uid, .gid = order_.gid}));
    auto done = fetch_in_time(source, work.number());
    if (done.ok() && ::renameat(cache.number(), "partial", cache.number(), name.c_str()) != 0)
      done = posix::failure("rename " + name);
    (void)paths::remove_tree(cache.number(), "partial");
    if (!order_.isolated_root.empty()) (void)paths::remove_tree(order_.isolated_root);
    return done;
  }

  // Fails across file systems; then it is fetched again.
  bool take_cached(int tmp, const std::string& work_name) const {
    if (order_.cached.empty()) return false;
    const auto [in_control, name] = paths::split_last(order_.cached);
    const auto cache = paths::open_root(in_control);
    return cache.ok() && ::renameat(cache->number(), name.c_str(), tmp, work_name.c_str()) == 0;
  }

  Status fetch_in_time(const core::model::ArtifactSource& source, int work) const {
    const auto begun = std::chrono::steady_clock::now();
    const auto done = in_child([&] { return fetch_without_rights(source, work); });
    const bool limited = order_.limits.time > core::Duration::zero();
    if (!done.ok() && limited && std::chrono::steady_clock::now() - begun >= order_.limits.time)
      return Error{Errc::timeout,
                   "the download timed out after " + core::format_duration(order_.limits.time)};
    return done;
  }

  // Runs in the child process.
  Status fetch_without_rights(const core::model::ArtifactSource& source, int work) const {
    const int parent = ::getppid();
    FetchPlace place{.work = work, .work_path = {}, .local = -1};
    TRY(place.work_path, paths::real_path(work));
    Descriptor local(-1), work_inside(-1);
    std::vector<Bind> binds;
    if (is_on_node(source)) {
      const auto path = source.url.starts_with("file://") ? source.url.substr(7) : source.url;
      TRY(local, find_local(path, order_));
      place.local = local.number();
      if (source.getter == Getter::git) {
        TRY(const auto repository, paths::real_path(local.number()));
        binds.push_back({.from = repository, .to = path, .exact = true, .devices = false});
      }
    }
    if (!order_.isolated_root.empty()) {
      binds.push_back(
          {.from = place.work_path, .to = kWorkInRoot, .read_only = false, .exact = true, .devices = false});
      TRY(enter_fetching_root(order_.isolated_root, binds));
      TRY(work_inside, paths::open_root(kWorkInRoot));
      place.work = work_inside.number();
      place.work_path = kWorkInRoot;
    }
    TRY(give_up_rights(order_.uid ? std::optional(Identity{*order_.uid, *order_.gid, {}}) : std::nullopt,
                       parent, order_.limits.time));
    return fetch(artifact_, source, place, order_.limits);
  }

  const FetchOrder& order_;
  const core::model::Artifact& artifact_;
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
  ::umask(022);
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
