// SPDX-License-Identifier: MPL-2.0
#include "core/usage/summary.h"

#include <algorithm>

#include "core/base/assert.h"
#include "core/base/text/integer.h"

namespace core::usage {
namespace {

using namespace std::chrono_literals;

struct Resolution {
  Duration span;
  std::size_t tier;
  Duration step;
};
// Each span is one step more than a usual question, which begins within a step.
constexpr Resolution kResolutions[] = {
    {1h + 30s, 0, 30s},      {2h + 1min, 0, 1min},    {5h + 2min, 0, 2min}, {12h + 5min, 1, 5min},
    {24h + 10min, 1, 10min}, {48h + 20min, 1, 20min}, {169h, 2, 1h},        {limits::kUsageKept + 2h, 2, 2h}};

}  // namespace

Range range_of(WallTime since, WallTime until) {
  const auto& coarsest = *std::rbegin(kResolutions);
  since = std::clamp(since, interval_of(until + -limits::kUsageKept, coarsest.step), until);
  const auto* chosen = std::ranges::find_if(
      kResolutions, [&](const Resolution& one) { return until - interval_of(since, one.step) <= one.span; });
  ASSERT(chosen != std::end(kResolutions));
  return {interval_of(since, chosen->step), until, chosen->tier, chosen->step};
}

Result<WallTime> parse_since(std::string_view text, WallTime now) {
  const auto days =
      text.ends_with('d') ? parse_integer<std::uint16_t>(text.substr(0, text.size() - 1)) : std::nullopt;
  const auto ago = days ? Result<Duration>(Duration(24h * *days)) : parse_duration(text);
  if (ago.ok() && *ago > Duration::zero()) return now + -std::min<Duration>(*ago, limits::kUsageKept);
  const auto time = parse_rfc3339(text);
  if (!time.ok())
    return invalid(
        "since must be a duration such as 90m, 24h or 7d, or a time such as 2026-11-22T14:05:00Z, not " +
        quoted(text));
  if (*time > now) return invalid("since is in the future: " + quoted(text));
  return time;
}

Report empty_report(const Range& range) {
  Report out;
  out.from = {range.from};
  out.to = {range.to};
  out.step = range.step;
  return out;
}

void Summary::add_series(std::int64_t id, Series series) {
  const auto& asked = question_;
  const bool wanted = series.alloc.empty() ? !is_detailed()
                                           : (asked.ns == "*" || asked.ns == series.ns) &&
                                                 (asked.job.empty() || asked.job == series.job ||
                                                  asked.job == series.parent) &&
                                                 (asked.alloc.empty() || asked.alloc == series.alloc);
  if (wanted) lines_.emplace(id, Line{std::move(series)});
}

void Summary::add_row(std::int64_t series, WallTime time, const Sums& sums) {
  const auto found = lines_.find(series);
  if (found == lines_.end()) return;
  auto& line = found->second;
  const auto use = sums.use();
  line.use.add(use);
  if (sums.ms > 0) line.cpu.push_back(static_cast<float>(use.cpu));
  if (line.series.alloc.empty() ? !question_.machine_points : !is_detailed()) return;
  const auto step = interval_of(time, question_.range.step);
  if (line.points.empty() || line.points.back().time.at != step) line.points.push_back({{step}, {}});
  line.points.back().use.add(use);
}

TaskUsage Summary::task_of(Line& line) const {
  const auto& series = line.series;
  const bool running = question_.running.contains({series.alloc, series.task});
  std::ranges::sort(line.cpu);
  TaskUsage out;
  out.ns = series.ns;
  out.job = series.parent.empty() || series.job == question_.job ? series.job : series.parent;
  out.group = series.group;
  out.task = series.task;
  out.running = running ? 1 : 0;
  out.use = line.use;
  out.fit = {.reserved = series.reserved,
             .index = series.index,
             .use = line.use,
             .cpu_busy = line.cpu.empty() ? 0 : static_cast<double>(line.cpu[line.cpu.size() * 95 / 100]),
             .longest_seconds = line.use.seconds,
             .runs = 1};
  out.points = std::move(line.points);
  if (is_detailed()) out.instances.push_back({series.alloc, series.name, "", running, line.use});
  return out;
}

// The newest series come first, so that those of earlier reservations do not count for Fit.
Report Summary::take() {
  auto out = empty_report(question_.range);
  for (auto it = lines_.rbegin(); it != lines_.rend(); ++it) {
    auto& line = it->second;
    if (line.use.seconds == 0 && line.use.oom_kills == 0) continue;
    if (!line.series.alloc.empty())
      merge_task(out.tasks, task_of(line));
    else
      out.nodes.push_back({"", "", {}, {}, line.use, std::move(line.points)});
  }
  lines_.clear();
  return out;
}

}  // namespace core::usage
