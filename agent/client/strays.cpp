// SPDX-License-Identifier: MPL-2.0
#include "agent/client/strays.h"

#include <poll.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <vector>

#include "agent/client/executor/cgroup.h"
#include "agent/client/executor/supervisor.h"
#include "agent/client/executor/wire.h"
#include "agent/client/posix.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

constexpr std::string_view kDeleted = " (deleted)";
constexpr int kStrayRounds = 100;  // 5 ms each

struct Root {
  std::string path;  // canonical, as the kernel reports paths of open files
  dev_t device = 0;
};

Root root_of(const std::string& path) {
  std::error_code ignored;
  Root root{std::filesystem::weakly_canonical(path, ignored).string(), 0};
  struct stat info {};
  // If the directory does not exist, its parent shows on which file system it was.
  for (auto at = root.path; at.size() > 1; at = std::filesystem::path(at).parent_path().string())
    if (::stat(at.c_str(), &info) == 0) {
      root.device = info.st_dev;
      break;
    }
  return root;
}

struct OpenFile {
  std::string path;  // below the root
  bool there = false;
};

// The file behind a `link` in /proc/<pid>/fd, if it is below `root`. Its device is compared too, because a
// process in another container may have the same path open.
std::optional<OpenFile> file_below(const Root& root, const std::string& link) {
  std::error_code failed;
  auto target = std::filesystem::read_symlink(link, failed).string();
  struct stat open {
  }, here{};
  if (failed || ::stat(link.c_str(), &open) != 0 || open.st_dev != root.device) return std::nullopt;
  const bool deleted = target.ends_with(kDeleted);
  if (deleted) target.resize(target.size() - kDeleted.size());
  if (!target.starts_with(root.path + "/")) return std::nullopt;
  const bool there = !deleted && ::stat(target.c_str(), &here) == 0 && here.st_dev == open.st_dev &&
                     here.st_ino == open.st_ino;
  if (!there && !deleted) return std::nullopt;
  return OpenFile{target.substr(root.path.size() + 1), there};
}

struct FoundExecutor {
  int pid = 0;
  core::AllocId alloc;
  bool reachable = false;  // its control directory still exists
};

std::optional<FoundExecutor> supervisor_of(int pid, const Root& control, const Root& allocs) {
  const auto process = "/proc/" + std::to_string(pid);
  const auto name = posix::read_file(process + "/comm");
  if (!name.ok() || *name != "nomad-executor\n") return std::nullopt;
  FoundExecutor found{pid, {}, false};
  for (const auto& fd : posix::list(process + "/fd"))
    for (const auto* root : {&control, &allocs}) {
      const auto file = file_below(*root, process + "/fd/" + fd);
      if (!file) continue;
      found.alloc.text = file->path.substr(0, file->path.find('/'));
      found.reachable |= root == &control && file->there;
    }
  if (found.alloc.empty()) return std::nullopt;
  return found;
}

// Kills only the task. The supervisor then kills the processes that the task has started, and exits.
void end_task_of(const FoundExecutor& supervisor) {
  for (const int task : children_of(supervisor.pid)) ::kill(task, SIGKILL);
}

void end_groups(const std::string& alloc_root, const std::set<core::AllocId>& known, core::Logger& log) {
  for (const auto& name : cgroup_names(find_cgroup_tree())) {
    const core::AllocId alloc{name.substr(0, name.find('.'))};
    if (alloc.empty() || known.contains(alloc) || !posix::exists(alloc_root + "/" + alloc.text)) continue;
    Cgroup group(find_cgroup_tree(), name);
    if (group.kill())
      LOG(log, warn, "stopped the processes left by an unknown task", {"control_group", name});
    for (int round = 0; round < kStrayRounds && !group.remove().ok(); ++round) ::poll(nullptr, 0, 5);
  }
}

}  // namespace

void end_strays(const std::string& control_root, const std::string& alloc_root,
                const std::set<core::AllocId>& known, core::Logger& log) {
  const auto control = root_of(control_root), allocs = root_of(alloc_root);
  std::vector<int> ending;
  for (const auto& name : posix::list("/proc")) {
    const auto pid = core::parse_integer<int>(name);
    const auto supervisor = pid ? supervisor_of(*pid, control, allocs) : std::nullopt;
    if (!supervisor || (supervisor->reachable && known.contains(supervisor->alloc))) continue;
    LOG(log, warn, "stopping an unknown task", {"alloc_id", supervisor->alloc},
        {"supervisor", supervisor->pid});
    end_task_of(*supervisor);
    ending.push_back(supervisor->pid);
  }
  for (int round = 0;
       round < kStrayRounds &&
       std::any_of(ending.begin(), ending.end(), [](int pid) { return posix::start_ticks(pid) != 0; });
       ++round)
    ::poll(nullptr, 0, 5);
  end_groups(alloc_root, known, log);
}

}  // namespace agent::client
