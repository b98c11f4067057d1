// SPDX-License-Identifier: MPL-2.0
// The control group of one task: its limits, processes and resource use. Supports both versions of the
// kernel's interface: v2 with one tree, and v1 (or the hybrid of both) with a tree for each controller.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/client/executor/wire.h"
#include "core/base/result.h"

namespace agent::client {

// The mount points of control groups on this host.
struct CgroupTree {
  std::string unified;                        // v2; empty if there is none, or if v1 has the controllers
  std::map<std::string, std::string> legacy;  // v1: controller -> mount point

  bool v2() const { return !unified.empty(); }
  // Whether processes can be put into groups and killed with them, and whether limits can be set.
  bool can_gather() const { return v2() || legacy.contains("freezer"); }
  bool can_limit() const { return v2() || (legacy.contains("memory") && legacy.contains("cpu")); }
  // The mount point to show to users, without a controller's directory.
  std::string mount_point() const;
};
// The processor cores to which groups can be restricted, in the kernel's list format; empty without a cpuset
// controller. `root` is a prefix for the paths, for tests.
std::string confinable_cores(const CgroupTree& tree, const std::string& root = {});
// Parses the text of /proc/self/mountinfo.
CgroupTree parse_cgroup_tree(std::string_view mountinfo);
// The tree of this host. It is read once per process.
const CgroupTree& find_cgroup_tree();

// The names of all tasks' groups on this host, including those of other agents.
std::vector<std::string> cgroup_names(const CgroupTree& tree);

struct CgroupUse {
  std::uint64_t cpu_user_ns = 0, cpu_system_ns = 0;
  std::uint64_t throttled_periods = 0, throttled_ns = 0;
  std::uint64_t memory_bytes = 0, memory_max_bytes = 0;
  std::uint64_t rss_bytes = 0, cache_bytes = 0, swap_bytes = 0, kernel_bytes = 0, kernel_max_bytes = 0;
};

class Cgroup {
 public:
  // `name` is relative to "nomad/". Creates nothing yet. The group may exist already, made by an earlier
  // process.
  Cgroup(CgroupTree tree, const std::string& name);
  // A group that another program has made, by its path from the root: "/docker/<id>".
  static Cgroup at(CgroupTree tree, std::string path);

  const std::string& path() const { return path_; }
  // Creates the group. Setting limits requires can_limit().
  core::Status create(const std::optional<CgroupLimits>& limits);
  // Restricts the group to these processor cores ("0-3,7"). Requires the cpuset controller.
  core::Status confine(const std::string& cores);
  // Moves the calling process into the group. It must have a single thread: the kernel can move a thread that
  // moves itself without a global lock, but not a process that is moved by its id.
  core::Status join() const;
  std::vector<std::int32_t> processes() const;
  // Kills all processes in the group, including those being forked. They may take a moment to end. Returns
  // false if there were none.
  bool kill();
  // How many of its processes the kernel has killed for lack of memory.
  std::uint64_t oom_kills() const;
  bool oom_killed() const { return oom_kills() > 0; }
  bool frozen() const;
  // No error if the group does not exist; Errc::io while it still has processes.
  core::Status remove();
  CgroupUse use() const;

 private:
  std::vector<std::string> directories() const;
  std::string directory(const std::string& controller) const;
  core::Status limit(const CgroupLimits& limits);

  CgroupTree tree_;
  std::string path_;
};

}  // namespace agent::client
