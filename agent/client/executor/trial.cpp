// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/trial.h"

#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>
#include <tuple>

#include "agent/client/executor/cgroup.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/executor/isolation.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

using core::Status;

std::string place() { return posix::exists("/tmp") ? "/tmp" : "/run"; }

// In a new mount namespace, so nothing remains.
Status mount_tmpfs() {
  if (::unshare(CLONE_NEWNS) != 0) return posix::failure("unshare mounts");
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return posix::failure("make mounts private");
  if (::mount("nomad-trial", place().c_str(), "tmpfs", 0, "mode=755,size=1m") != 0)
    return posix::failure("mount " + place());
  return core::ok_status();
}

Status take_root() {
  TRY(mount_tmpfs());
  TRY(const auto root, paths::exact_path({place(), ""}));
  const Isolation isolation{.root = root, .binds = {}};
  TRY(separate_children(isolation));
  return in_child([&]() -> Status {
    TRY(enter_root(isolation));
    TRY(bound_capabilities(0));
    return become({.uid = 65534, .gid = 65534, .groups = {}});
  });
}

std::string why_not(const Status& status) { return status.ok() ? "" : status.error().detail; }

}  // namespace

Trial try_host() {
  Trial trial;
  const auto tree = find_cgroup_tree();
  if (tree.mount_point().empty()) {
    trial.gather = trial.limit = trial.confine = "no control groups are mounted";
  } else if (!tree.can_gather()) {
    trial.gather = trial.confine = "the freezer cgroup controller is not available";
  } else {
    std::uint64_t name = 0;  // random, because containers on one host may have the same process ids
    std::ignore = ::getentropy(&name, sizeof name);
    Cgroup group(tree, "trial." + std::to_string(name));
    trial.gather = why_not(group.create({}));
    if (trial.gather.empty()) trial.gather = why_not(in_child([&] { return group.join(); }));
    if (trial.gather.empty())
      trial.limit = why_not(group.create(CgroupLimits{.cpu_shares = 100, .memory_bytes = 64 << 20}));
    trial.confine = trial.gather.empty() ? why_not(group.confine(confinable_cores(tree))) : trial.gather;
    (void)group.remove();
  }
  if (trial.limit.empty()) trial.limit = trial.gather;
  trial.mount = why_not(in_child(mount_tmpfs));
  trial.isolate = why_not(in_child(take_root));
  return trial;
}

std::string trial_text(const Trial& trial) {
  return trial.gather + "\n" + trial.limit + "\n" + trial.mount + "\n" + trial.isolate + "\n" +
         trial.confine + "\n";
}

Trial parse_trial(std::string_view text) {
  Trial trial;
  for (auto* why : {&trial.gather, &trial.limit, &trial.mount, &trial.isolate, &trial.confine}) {
    const auto end = text.find('\n');
    if (end == std::string_view::npos) {
      *why = "the isolation check could not be run";
      continue;
    }
    *why = text.substr(0, end);
    text.remove_prefix(end + 1);
  }
  return trial;
}

}  // namespace agent::client
