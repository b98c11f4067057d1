// SPDX-License-Identifier: MPL-2.0
// What an executor reads in /proc: the children of a process, and its own memory mappings.
#include <sys/mman.h>

#include <cstdlib>
#include <cstring>

#include "agent/client/executor/supervisor.h"
#include "agent/client/paths/beneath.h"

namespace agent::client {
namespace {

std::vector<int> read_children(const std::string& path) {
  std::vector<int> pids;
  const auto text = posix::read_file(path);
  if (!text.ok()) return pids;
  for (const char* at = text->c_str(); *at != '\0';) {
    char* end = nullptr;
    const long pid = std::strtol(at, &end, 10);
    if (end == at) break;
    if (pid > 0) pids.push_back(static_cast<int>(pid));
    at = end;
  }
  return pids;
}

}  // namespace

std::vector<int> children() { return read_children("/proc/thread-self/children"); }

std::vector<int> children_of(int pid) {
  const auto threads = "/proc/" + std::to_string(pid) + "/task/";
  std::vector<int> out;
  if (const auto folder = paths::open_root(threads); folder.ok())
    for (const auto& thread : paths::list(folder->number()))
      for (const int child : read_children(threads + thread + "/children")) out.push_back(child);
  return out;
}

// Releases only executable mappings: others may have been changed by the dynamic linker.
void let_go_of_code() {
  const auto maps = posix::read_file("/proc/self/maps");
  if (!maps.ok()) return;
  for (std::size_t at = 0; at < maps->size(); at = maps->find('\n', at) + 1) {
    char* end = nullptr;
    const auto from = std::strtoull(maps->c_str() + at, &end, 16);
    const auto to = std::strtoull(end + 1, &end, 16);
    if (std::strncmp(end, " r-xp", 5) == 0 && from < to)
      ::madvise(reinterpret_cast<void*>(from), to - from, MADV_DONTNEED);
  }
}

}  // namespace agent::client
