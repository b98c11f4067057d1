// SPDX-License-Identifier: MPL-2.0
#include "agent/client/usage/use_history.h"

#include <algorithm>
#include <limits>

#include "core/base/limits.h"

namespace agent::client {

void UseHistory::begin(core::Instant now) {
  round_ = now;
  for (auto& [task, line] : lines_)
    std::erase_if(line.samples,
                  [now](const Sample& sample) { return now - sample.at > core::limits::kUseHistoryKept; });
  std::erase_if(lines_, [](const auto& item) { return item.second.samples.empty(); });
}

void UseHistory::add(const core::client::TaskId& task, std::uint64_t cpu_ns, std::uint64_t rss_bytes) {
  const auto now = round_.value_or(core::Instant{});
  auto& line = lines_[task];
  // After a restart the task's counter starts at zero again.
  const bool goes_on = !line.samples.empty() && line.samples.back().at < now && cpu_ns >= line.cpu_ns;
  const float processors = goes_on ? static_cast<float>(cpu_ns - line.cpu_ns) /
                                         static_cast<float>((now - line.samples.back().at).count())
                                   : -1;
  const auto kib = std::min<std::uint64_t>(rss_bytes / 1024, std::numeric_limits<std::uint32_t>::max());
  line.samples.push_back({now, processors, static_cast<std::uint32_t>(kib)});
  line.cpu_ns = cpu_ns;
}

std::map<std::string, std::vector<UseHistory::Point>> UseHistory::of(const core::AllocId& alloc) const {
  std::map<std::string, std::vector<Point>> out;
  for (auto it = lines_.lower_bound({alloc, ""}); it != lines_.end() && it->first.alloc == alloc; ++it)
    for (const auto& [at, processors, kib] : it->second.samples)
      out[it->first.task].push_back(
          {.at = at,
           .processors = processors < 0 ? std::nullopt : std::optional<double>(processors),
           .rss_bytes = std::uint64_t{kib} * 1024});
  return out;
}

}  // namespace agent::client
