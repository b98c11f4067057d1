// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/cgroup.h"

#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>

#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client {
namespace {

using core::Status;

constexpr const char* kParent = "/nomad";
// The controllers that a task's group uses, if the host has them.
constexpr const char* kControllers[] = {"cpu", "cpuacct", "cpuset", "freezer", "memory"};
constexpr const char* kCores = "/cpuset.cpus";
constexpr const char* kMemoryNodes = "/cpuset.mems";
constexpr std::uint64_t kTickNs = 10'000'000;  // v1 reports user and system time in hundredths of a second

std::uint64_t to_number(std::string_view text) {
  std::uint64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

std::uint64_t read_number(const std::string& path) {
  const auto text = posix::read_file(path);
  return text.ok() ? to_number(*text) : 0;
}

// A file with lines of the form "key value". It is read once: the kernel takes long to write some of them.
class Keys {
 public:
  explicit Keys(const std::string& path) : text_(posix::read_file(path)) {}
  std::uint64_t operator[](std::string_view key) const {
    if (!text_.ok()) return 0;
    for (const auto line : core::ascii::fields(*text_, "\n"))
      if (line.size() > key.size() && line.starts_with(key) && line[key.size()] == ' ')
        return to_number(line.substr(key.size() + 1));
    return 0;
  }

 private:
  core::Result<std::string> text_;
};

// Converts v1 cpu shares (2 to 262144) to a v2 weight (1 to 10000).
std::uint64_t weight_of(std::uint64_t shares) {
  const auto bounded = std::clamp<std::uint64_t>(shares, 2, 262144);
  return 1 + (bounded - 2) * 9999 / 262142;
}

Status write_number(const std::string& path, std::uint64_t value) {
  return posix::write_file(path, std::to_string(value));
}

Status make(const std::string& path) {
  if (::mkdir(path.c_str(), 0755) != 0 && errno != EEXIST) return posix::failure("mkdir " + path);
  return core::ok_status();
}

// In a container, the container's own processes are in the root of the hierarchy that it sees. A group that
// has processes cannot enable controllers for its children (cgroups(7), "no internal processes"), so this
// moves them to a sibling of the tasks' groups. The host's real root group is exempt from the rule; it is
// recognised by its missing cgroup.events. Returns false if nothing was moved.
bool clear(const std::string& root) {
  const auto processes = posix::read_file(root + "/cgroup.procs");
  const auto aside = root + "/nomad-host";
  if (!posix::exists(root + "/cgroup.events") || !processes.ok() || processes->empty() || !make(aside).ok())
    return false;
  for (const auto pid : core::ascii::fields(*processes, "\n"))
    (void)posix::write_file(aside + "/cgroup.procs", pid);  // fails if the process has ended
  return true;
}

bool is_blank(const std::string& file) {
  const auto text = posix::read_file(file);
  return !text.ok() || text->find_first_not_of(" \n") == std::string::npos;
}

// v1: a new cpuset group accepts no processes until it has cores and memory nodes; copies those of its
// parent.
void fill_cpuset(const std::string& group) {
  const auto parent = group.substr(0, group.rfind('/'));
  for (const char* file : {kMemoryNodes, kCores})
    if (is_blank(group + file))
      if (const auto text = posix::read_file(parent + file); text.ok())
        (void)posix::write_file(group + file, text->substr(0, text->find('\n')));
}

// v2: enables the controllers for the groups below `group`.
Status hand_down(const std::string& group) {
  TRY(const auto there, posix::read_file(group + "/cgroup.controllers"));
  const auto controllers = core::ascii::fields(std::string_view(there).substr(0, there.find('\n')), " ");
  for (const std::string controller : {"cpu", "memory"}) {
    if (std::find(controllers.begin(), controllers.end(), controller) == controllers.end())
      return core::Error{core::Errc::unsupported,
                         "the " + controller + " cgroup controller is not available in " + group};
    const auto handed = posix::write_file(group + "/cgroup.subtree_control", "+" + controller);
    if (handed.ok()) continue;
    if (!clear(group)) return handed;
    TRY(posix::write_file(group + "/cgroup.subtree_control", "+" + controller));
  }
  if (std::find(controllers.begin(), controllers.end(), "cpuset") != controllers.end())
    (void)posix::write_file(group + "/cgroup.subtree_control", "+cpuset");  // only needed to restrict cores
  return core::ok_status();
}

}  // namespace

std::string CgroupTree::mount_point() const {
  if (v2()) return unified;
  if (legacy.empty()) return "";
  const auto& any = legacy.begin()->second;
  return any.substr(0, any.rfind('/'));
}

CgroupTree parse_cgroup_tree(std::string_view mountinfo) {
  CgroupTree tree;
  std::string unified;
  for (const auto line : core::ascii::fields(mountinfo, "\n")) {
    // Format: 36 35 98:0 /root /mount/point rw,noatime shared:1 - type source options
    const auto separator = line.find(" - ");
    if (separator == std::string_view::npos) continue;
    const auto before = core::ascii::fields(line.substr(0, separator), " ");
    const auto after = core::ascii::fields(line.substr(separator + 3), " ");
    if (before.size() < 5 || after.size() < 3) continue;
    if (after[0] == "cgroup2" && unified.empty())
      unified = before[4];  // further mounts, as in containers, show the same tree
    if (after[0] != "cgroup") continue;
    for (const auto option : core::ascii::fields(after[2], ","))
      if (std::find(std::begin(kControllers), std::end(kControllers), option) != std::end(kControllers))
        tree.legacy.emplace(option, before[4]);
  }
  // v1 hierarchies without cpu and memory were mounted for another purpose; the controllers are in v2.
  if (unified.empty() || tree.legacy.contains("cpu") || tree.legacy.contains("memory")) return tree;
  tree.legacy.clear();
  tree.unified = unified;
  return tree;
}

const CgroupTree& find_cgroup_tree() {
  static const CgroupTree kTree = [] {
    const auto text = posix::read_file("/proc/self/mountinfo");
    return text.ok() ? parse_cgroup_tree(*text) : CgroupTree{};
  }();
  return kTree;
}

std::string confinable_cores(const CgroupTree& tree, const std::string& root) {
  const auto line = [](const std::string& file) {
    const auto text = posix::read_file(file);
    return text.ok() ? text->substr(0, text->find('\n')) : std::string();
  };
  if (!tree.v2()) {
    const auto cpuset = tree.legacy.find("cpuset");
    return cpuset == tree.legacy.end() ? "" : line(root + cpuset->second + kCores);
  }
  const auto controllers = line(root + tree.unified + "/cgroup.controllers");
  if ((" " + controllers + " ").find(" cpuset ") == std::string::npos) return "";
  const auto cores = line(root + tree.unified + "/cpuset.cpus.effective");
  return cores.empty() ? line(root + "/sys/devices/system/cpu/online")
                       : cores;  // the host's root group has no such file
}

std::vector<std::string> cgroup_names(const CgroupTree& tree) {
  const auto freezer = tree.legacy.find("freezer");
  const auto mount = tree.v2()                      ? tree.unified
                     : freezer == tree.legacy.end() ? std::string()
                                                    : freezer->second;
  if (mount.empty()) return {};
  auto names = posix::list(mount + kParent);
  std::erase_if(names, [](const auto& name) { return name.find('.') == std::string::npos; });
  return names;
}

Cgroup::Cgroup(CgroupTree tree, const std::string& name)
    : tree_(std::move(tree)), path_(kParent + ("/" + name)) {}

Cgroup Cgroup::at(CgroupTree tree, std::string path) {
  Cgroup group(std::move(tree), "");
  group.path_ = std::move(path);
  return group;
}

std::string Cgroup::directory(const std::string& controller) const {
  if (tree_.v2()) return tree_.unified + path_;
  const auto it = tree_.legacy.find(controller);
  return it == tree_.legacy.end() ? "" : it->second + path_;
}

std::vector<std::string> Cgroup::directories() const {
  if (tree_.v2()) return {directory("")};
  std::vector<std::string> all;
  for (const auto& [controller, mount] : tree_.legacy) all.push_back(mount + path_);
  std::sort(all.begin(), all.end());  // cpu and cpuacct are often the same hierarchy
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

Status Cgroup::create(const std::optional<CgroupLimits>& limits) {
  for (const auto& path : directories()) {
    const auto parent = path.substr(0, path.rfind('/'));
    TRY(make(parent));
    if (tree_.v2()) {
      for (const auto& above : {tree_.unified, parent})
        if (const auto handed = hand_down(above); !handed.ok() && limits) return handed;
    }
    TRY(make(path));
    if (!tree_.v2() && path == directory("cpuset")) {
      fill_cpuset(parent);
      fill_cpuset(path);
    }
  }
  return limits ? limit(*limits) : core::ok_status();
}

Status Cgroup::limit(const CgroupLimits& limits) {
  const auto cpu = directory("cpu");
  const auto memory = directory("memory");
  if (tree_.v2()) {
    if (limits.cpu_shares > 0) TRY(write_number(cpu + "/cpu.weight", weight_of(limits.cpu_shares)));
    if (limits.memory_bytes > 0) TRY(write_number(memory + "/memory.max", limits.memory_bytes));
    if (limits.memory_soft_bytes > 0) TRY(write_number(memory + "/memory.low", limits.memory_soft_bytes));
    if (limits.memory_bytes > 0)
      (void)posix::write_file(memory + "/memory.swap.max", "0");  // fails on hosts without swap
    return core::ok_status();
  }
  if (cpu.empty() && limits.cpu_shares > 0)
    return core::Error{core::Errc::unsupported, "the cpu cgroup controller is not available"};
  if (memory.empty() && limits.memory_bytes > 0)
    return core::Error{core::Errc::unsupported, "the memory cgroup controller is not available"};
  if (limits.cpu_shares > 0)
    TRY(write_number(cpu + "/cpu.shares", std::max<std::uint64_t>(limits.cpu_shares, 2)));
  if (limits.memory_bytes > 0) TRY(write_number(memory + "/memory.limit_in_bytes", limits.memory_bytes));
  if (limits.memory_soft_bytes > 0)
    TRY(write_number(memory + "/memory.soft_limit_in_bytes", limits.memory_soft_bytes));
  if (limits.memory_bytes > 0) (void)posix::write_file(memory + "/memory.swappiness", "0");
  return core::ok_status();
}

Status Cgroup::confine(const std::string& cores) {
  const auto path = directory("cpuset");
  if (path.empty())
    return core::Error{core::Errc::unsupported, "the cpuset cgroup controller is not available"};
  return posix::write_file(path + kCores, cores);
}

// Skips a v1 cpuset group without cores: it accepts no processes. A group made by an early release may have
// none.
Status Cgroup::join() const {
  for (const auto& path : directories())
    if (tree_.v2() || path != directory("cpuset") || !is_blank(path + kCores))
      TRY(posix::write_file(path + (tree_.v2() ? "/cgroup.procs" : "/tasks"), "0"));
  return core::ok_status();
}

std::vector<std::int32_t> Cgroup::processes() const {
  std::vector<std::int32_t> pids;
  const auto text = posix::read_file(directory("freezer") + "/cgroup.procs");
  if (!text.ok()) return pids;
  for (const auto line : core::ascii::fields(*text, "\n"))
    pids.push_back(static_cast<std::int32_t>(to_number(line)));
  return pids;
}

bool Cgroup::kill() {
  auto pids = processes();
  if (pids.empty()) return false;
  const auto path = directory("freezer");
  if (tree_.v2() && posix::write_file(path + "/cgroup.kill", "1").ok()) return true;
  // Freezes the group, so that no process can fork between reading the list and the last signal.
  const auto freeze = tree_.v2() ? path + "/cgroup.freeze" : path + "/freezer.state";
  (void)posix::write_file(freeze, tree_.v2() ? "1" : "FROZEN");
  pids = processes();
  for (const auto pid : pids)
    if (pid > 0) ::kill(pid, SIGKILL);
  (void)posix::write_file(freeze, tree_.v2() ? "0" : "THAWED");
  return true;
}

std::uint64_t Cgroup::oom_kills() const {
  const auto memory = directory("memory");
  if (memory.empty()) return 0;
  return Keys(memory + (tree_.v2() ? "/memory.events" : "/memory.oom_control"))["oom_kill"];
}

bool Cgroup::frozen() const {
  if (tree_.v2()) return Keys(directory("") + "/cgroup.events")["frozen"] != 0;
  const auto state = posix::read_file(directory("freezer") + "/freezer.state");
  return state.ok() && state->starts_with("FROZEN");
}

Status Cgroup::remove() {
  for (const auto& path : directories())
    if (::rmdir(path.c_str()) != 0 && errno != ENOENT) return posix::failure("rmdir " + path);
  return core::ok_status();
}

CgroupUse Cgroup::use() const {
  CgroupUse use;
  const auto memory = directory("memory");
  if (tree_.v2()) {
    const Keys stat(memory + "/cpu.stat"), parts(memory + "/memory.stat");
    use.cpu_user_ns = stat["user_usec"] * 1000;
    use.cpu_system_ns = stat["system_usec"] * 1000;
    use.throttled_periods = stat["nr_throttled"];
    use.throttled_ns = stat["throttled_usec"] * 1000;
    use.memory_bytes = read_number(memory + "/memory.current");
    use.memory_max_bytes = read_number(memory + "/memory.peak");
    use.swap_bytes = read_number(memory + "/memory.swap.current");
    use.rss_bytes = parts["anon"];
    use.cache_bytes = parts["file"];
    use.kernel_bytes = parts["kernel"];
    return use;
  }
  if (const auto cpu = directory("cpuacct"); !cpu.empty()) {
    const Keys stat(cpu + "/cpuacct.stat");
    use.cpu_user_ns = stat["user"] * kTickNs;
    use.cpu_system_ns = stat["system"] * kTickNs;
  }
  if (const auto cpu = directory("cpu"); !cpu.empty()) {
    const Keys stat(cpu + "/cpu.stat");
    use.throttled_periods = stat["nr_throttled"];
    use.throttled_ns = stat["throttled_time"];
  }
  if (memory.empty()) return use;
  const Keys parts(memory + "/memory.stat");
  use.memory_bytes = read_number(memory + "/memory.usage_in_bytes");
  use.memory_max_bytes = read_number(memory + "/memory.max_usage_in_bytes");
  use.kernel_bytes = read_number(memory + "/memory.kmem.usage_in_bytes");
  use.kernel_max_bytes = read_number(memory + "/memory.kmem.max_usage_in_bytes");
  use.rss_bytes = parts["rss"];
  use.cache_bytes = parts["cache"];
  use.swap_bytes = parts["swap"];
  return use;
}

}  // namespace agent::client
