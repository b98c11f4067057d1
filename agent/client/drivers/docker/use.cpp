// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/use.h"

#include "agent/client/posix.h"
#include "agent/client/usage/process_use.h"
#include "core/base/fields.h"

namespace agent::client::docker {
namespace {

struct CpuTimes {
  std::uint64_t total = 0, kernel = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("total_usage", &CpuTimes::total);
    visit("usage_in_kernelmode", &CpuTimes::kernel);
  }
};
struct Throttling {
  std::uint64_t periods = 0, time = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("throttled_periods", &Throttling::periods);
    visit("throttled_time", &Throttling::time);
  }
};
struct CpuStats {
  CpuTimes times;
  Throttling throttling;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("cpu_usage", &CpuStats::times);
    visit("throttling_data", &CpuStats::throttling);
  }
};
struct MemoryParts {  // members of both cgroup v1 and v2
  std::uint64_t rss = 0, cache = 0, swap = 0, anon = 0, file = 0, kernel_stack = 0, slab = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("rss", &MemoryParts::rss);
    visit("cache", &MemoryParts::cache);
    visit("swap", &MemoryParts::swap);
    visit("anon", &MemoryParts::anon);
    visit("file", &MemoryParts::file);
    visit("kernel_stack", &MemoryParts::kernel_stack);
    visit("slab", &MemoryParts::slab);
  }
};
struct MemoryStats {
  std::uint64_t usage = 0, max_usage = 0;
  MemoryParts parts;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("usage", &MemoryStats::usage);
    visit("max_usage", &MemoryStats::max_usage);
    visit("stats", &MemoryStats::parts);
  }
};
struct Stats {
  CpuStats cpu;
  MemoryStats memory;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("cpu_stats", &Stats::cpu);
    visit("memory_stats", &Stats::memory);
  }
};

core::Result<TaskUse> use_by_cgroup(const std::string& container, std::int64_t pid) {
  TRY(const auto groups, posix::read_file("/proc/" + std::to_string(pid) + "/cgroup"));
  const auto path = cgroup_in(groups, container);
  if (path.empty())
    return core::Error{core::Errc::not_found,
                       "cannot read the container's resource usage: its cgroup was not found"};
  return use_of_cgroup(Cgroup::at(find_cgroup_tree(), path));
}

}  // namespace

ReadUse use_reader(const Engine& engine, const std::string& container, std::int64_t pid) {
  const auto ask =
      engine.asking_there({.target = "/containers/" + container + "/stats?stream=false&one-shot=1",
                           .timeout = std::chrono::seconds(10)});
  return [ask, container, pid]() -> core::Result<TaskUse> {
    if (auto use = use_by_cgroup(container, pid); use.ok() && use->memory_bytes > 0) return use;
    TRY(const auto answer, ask());
    return use_in(answer);
  };
}

// Lines are like "4:memory:/docker/<id>", or "0::/system.slice/docker-<id>.scope/init.scope".
std::string cgroup_in(std::string_view groups, const std::string& container) {
  const auto named = groups.find(container);
  const auto colon = groups.rfind(":/", named);
  if (named == groups.npos || colon == groups.npos) return "";
  return std::string(groups.substr(colon + 1, groups.find_first_of("/\n", named) - colon - 1));
}

std::string cgroup_of(const std::string& container, std::int64_t pid) {
  const auto groups = posix::read_file("/proc/" + std::to_string(pid) + "/cgroup");
  return groups.ok() ? cgroup_in(*groups, container) : std::string();
}

core::Result<TaskUse> use_in(const std::string& stats) {
  TRY(const auto read, core::from_json<Stats>(stats));
  const auto& [cpu, memory] = read;
  TaskUse out;
  out.by_cgroup = true;
  out.cpu_system_ns = cpu.times.kernel;
  out.cpu_user_ns = cpu.times.total - std::min(cpu.times.kernel, cpu.times.total);
  out.throttled_periods = cpu.throttling.periods;
  out.throttled_ns = cpu.throttling.time;
  out.rss_bytes = memory.parts.rss != 0 ? memory.parts.rss : memory.parts.anon;
  out.cache_bytes = memory.parts.cache != 0 ? memory.parts.cache : memory.parts.file;
  out.swap_bytes = memory.parts.swap;
  out.kernel_bytes = memory.parts.kernel_stack + memory.parts.slab;
  out.memory_bytes = memory.usage;
  out.memory_max_bytes = std::max(memory.max_usage, memory.usage);
  return out;
}

}  // namespace agent::client::docker
