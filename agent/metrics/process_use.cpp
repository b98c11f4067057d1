// SPDX-License-Identifier: MPL-2.0
#include "agent/metrics/process_use.h"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>
#include <filesystem>
#include <format>
#include <fstream>

#include "agent/process/heap.h"
#include "agent/process/resident.h"

namespace agent::metrics {

std::optional<ProcessMemory> process_memory() {
  const auto resident = resident_bytes();
  if (!resident) return std::nullopt;
  const auto heap = ::mallinfo2();
  return ProcessMemory{.resident = *resident, .allocated = heap.uordblks + heap.hblkhd + server_heap_bytes()};
}

std::string process_series() {
  rusage used{};
  rlimit files{};
  ::getrusage(RUSAGE_SELF, &used);
  ::getrlimit(RLIMIT_NOFILE, &files);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  std::error_code error;
  const auto open = std::distance(std::filesystem::directory_iterator("/proc/self/fd", error), {}) -
                    1;  // without the iterator's own
  std::uint64_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  std::string out;
  const auto add = [&](const char* name, const char* type, auto value) {
    out += std::format("# HELP process_{0} process_{0}\n# TYPE process_{0} {1}\nprocess_{0} {2:.15g}\n", name,
                       type, static_cast<double>(value));
  };
  add("cpu_seconds_total", "counter", seconds(used.ru_utime) + seconds(used.ru_stime));
  add("resident_memory_bytes", "gauge", resident_bytes().value_or(0));
  add("virtual_memory_bytes", "gauge", pages * static_cast<std::uint64_t>(::getpagesize()));
  add("open_fds", "gauge", open);
  add("max_fds", "gauge", files.rlim_cur);
  return out;
}

ProcessGauges::ProcessGauges(core::metrics::Registry& registry)
    : allocated_(registry.gauge("nomad.runtime.alloc_bytes")),
      resident_(registry.gauge("nomad.runtime.sys_bytes")) {}

void ProcessGauges::set() {
  const auto memory = process_memory();
  if (!memory) return;
  allocated_.set(static_cast<double>(memory->allocated));
  resident_.set(static_cast<double>(memory->resident));
}

}  // namespace agent::metrics
