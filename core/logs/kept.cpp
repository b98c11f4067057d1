// SPDX-License-Identifier: MPL-2.0
#include "core/logs/kept.h"

#include <algorithm>
#include <format>
#include <map>
#include <set>

#include "core/base/limits.h"

namespace core::logs {

std::uint64_t usable_budget(const KeepRules& rules, std::uint64_t kept_bytes, std::uint64_t free_bytes) {
  return std::min(rules.disk_budget, (kept_bytes + free_bytes) / 4);
}

std::vector<LogFile> files_to_keep(std::vector<LogFile> files, std::uint64_t budget) {
  std::map<std::size_t, std::uint64_t> last;
  for (const auto& file : files) last[file.stream] = std::max(last[file.stream], file.number);
  const auto age = [&](const LogFile& file) { return last[file.stream] - file.number; };
  std::ranges::sort(files, {},
                    [&](const LogFile& file) { return std::tuple(age(file), file.bytes, file.stream); });
  std::vector<LogFile> out;
  std::set<std::size_t> ended;  // a stream has no gap
  std::uint64_t bytes = 0;
  for (const auto& file : files) {
    if (bytes + file.bytes > (age(file) == 0 ? budget : budget / 2)) ended.insert(file.stream);
    if (ended.contains(file.stream)) continue;
    bytes += file.bytes;
    out.push_back(file);
  }
  return out;
}

Deletions logs_to_delete(const std::vector<const AllocLogs*>& kept, std::uint64_t budget, Duration max_age,
                         WallTime now) {
  Deletions out;
  const auto job_of = [](const AllocLogs* one) {
    return std::pair<std::string_view, std::string_view>(one->ns,
                                                         one->parent.empty() ? one->job : one->parent);
  };
  struct Share {
    std::uint64_t bytes = 0;
    std::size_t allocs = 0;
  };
  std::map<std::pair<std::string_view, std::string_view>, Share> shares;
  std::uint64_t bytes = 0;
  for (const auto* one : kept) {
    bytes += one->bytes;
    shares[job_of(one)].bytes += one->bytes;
    ++shares[job_of(one)].allocs;
  }
  std::set<const AllocLogs*> deleted;
  const auto delete_files = [&](const AllocLogs* one) {
    if (one->gone || !deleted.insert(one).second) return;
    out.files.push_back(one->alloc);
    bytes -= one->bytes;
    shares[job_of(one)].bytes -= one->bytes;
  };
  auto records = kept.size();
  std::set<const AllocLogs*> forgotten;
  for (const bool any_job : {false, true})
    for (const auto* one : kept) {
      auto& share = shares[job_of(one)];
      if (records <= limits::kKeptLogsMax || (!any_job && share.allocs <= limits::kKeptLogsMax / 2) ||
          !forgotten.insert(one).second)
        continue;
      delete_files(one);
      out.records.push_back(one->alloc);
      --records;
      --share.allocs;
    }
  std::map<std::pair<std::string_view, std::string_view>, const AllocLogs*> newest;
  for (const auto* one : kept) {
    newest[job_of(one)] = one;
    if (now - one->removed >= max_age) delete_files(one);
  }
  for (const auto* one : kept)
    if (bytes > budget && shares[job_of(one)].bytes > budget / 2 && newest[job_of(one)] != one)
      delete_files(one);
  for (const auto* one : kept)
    if (bytes > budget) delete_files(one);
  return out;
}

std::string missing_logs(const std::vector<const AllocLogs*>& wanted) {
  const auto count = [](std::size_t n) {
    return n == 1 ? std::string("1 allocation") : std::format("{} allocations", n);
  };
  std::size_t gone = 0, shortened = 0;
  WallTime last;
  for (const auto* one : wanted) {
    gone += one->gone ? 1 : 0;
    shortened += !one->gone && one->shortened ? 1 : 0;
    if (one->gone) last = std::max(last, one->written);
  }
  std::string out;
  if (gone > 0)
    out = std::format("the logs of {} up to {} are gone", count(gone),
                      format_rfc3339({last.ns - last.ns % 1'000'000'000}));
  if (shortened > 0)
    out += std::format("{}the older logs of {} are gone", gone > 0 ? ", and " : "", count(shortened));
  return out.empty()
             ? out
             : out + ": they were deleted to stay within the node's task_logs.disk_budget and max_age";
}

}  // namespace core::logs
