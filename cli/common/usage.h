// SPDX-License-Identifier: MPL-2.0
// Resource usage of tasks and hosts, as reported by the nodes' agents, and its display.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/api.h"
#include "cli/command.h"
#include "core/model/alloc/alloc.h"

namespace cli {

struct TaskUsage {
  struct Cpu {
    double percent = 0, system_mode = 0, user_mode = 0, total_ticks = 0;
    std::uint64_t throttled_periods = 0, throttled_time = 0;
    std::vector<std::string> measured;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Percent", &Cpu::percent);
      visit("SystemMode", &Cpu::system_mode);
      visit("UserMode", &Cpu::user_mode);
      visit("TotalTicks", &Cpu::total_ticks);
      visit("ThrottledPeriods", &Cpu::throttled_periods);
      visit("ThrottledTime", &Cpu::throttled_time);
      visit("Measured", &Cpu::measured);
    }
  } cpu;
  struct Memory {
    std::uint64_t rss = 0, cache = 0, swap = 0, usage = 0, max_usage = 0, kernel_usage = 0,
                  kernel_max_usage = 0;
    std::vector<std::string> measured;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("RSS", &Memory::rss);
      visit("Cache", &Memory::cache);
      visit("Swap", &Memory::swap);
      visit("Usage", &Memory::usage);
      visit("MaxUsage", &Memory::max_usage);
      visit("KernelUsage", &Memory::kernel_usage);
      visit("KernelMaxUsage", &Memory::kernel_max_usage);
      visit("Measured", &Memory::measured);
    }
  } memory;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CpuStats", &TaskUsage::cpu);
    visit("MemoryStats", &TaskUsage::memory);
  }
};

// The answer of /v1/client/allocation/ID/stats.
struct AllocUsage {
  struct Task {
    TaskUsage usage;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("ResourceUsage", &Task::usage);
    }
  };
  std::map<std::string, Task> tasks;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Tasks", &AllocUsage::tasks);
  }
};

// By task name; running tasks only.
core::Result<std::map<std::string, TaskUsage>> usage_of(const Api& api, const core::model::Allocation& alloc);
// Prints the measured values under "Memory Stats" and "CPU Stats".
void show_usage(const Context& context, const TaskUsage& usage);
// The used shares of a machine, as "13%"; "-" where it does not answer.
struct HostLoad {
  std::string cpu = "-", memory = "-", disk = "-";
};
// Measures for a fraction of a second. Empty ids are skipped.
std::vector<HostLoad> load_of(const Api& api, const std::vector<core::NodeId>& nodes);
// Prints the node's own usage, "Host Resource Utilization", with `details` also each processor and disk. If
// its agent cannot be reached, prints an error and returns.
void show_host_usage(const Context& context, const Api& api, const core::NodeId& node, bool details);

}  // namespace cli
