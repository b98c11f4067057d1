// SPDX-License-Identifier: MPL-2.0
#include "core/usage/report.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "core/base/limits.h"
#include "core/usage/advice.h"

namespace core::usage {
namespace {

constexpr double Use::*kFigures[] = {
    &Use::seconds, &Use::cpu, &Use::cpu_peak, &Use::memory_mb, &Use::memory_peak_mb, &Use::throttled_seconds};

auto name_of(const TaskUsage& task) { return std::tie(task.ns, task.job, task.group, task.task); }

void merge_points(std::vector<Point>& points, const std::vector<Point>& more) {
  auto place = points.begin();
  for (const auto& point : more) {
    place = std::find_if(place, points.end(), [&](const Point& one) { return one.time.at >= point.time.at; });
    if (place != points.end() && place->time.at == point.time.at)
      place->use.add(point.use);
    else
      place = points.insert(place, point);
  }
}

// Calls `visit` with each Use of the report.
template <class AnyReport, class Visit>
void each_use(AnyReport& report, Visit visit) {
  for (auto& task : report.tasks) {
    visit(task.use);
    visit(task.fit.use);
    for (auto& point : task.points) visit(point.use);
    for (auto& instance : task.instances) visit(instance.use);
  }
  for (auto& node : report.nodes) {
    visit(node.use);
    for (auto& point : node.points) visit(point.use);
  }
}

constexpr std::size_t kReportElementsMax = 200'000;

// Of all arrays in a JSON text; an empty one counts as one.
std::size_t elements_in(std::string_view text) {
  std::size_t count = 0;
  std::string open;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\\') ++at;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    if (c == '[' || c == '{') open += c;
    if ((c == ']' || c == '}') && !open.empty()) open.pop_back();
    if (c == '[' || (c == ',' && open.ends_with('['))) ++count;
  }
  return count;
}

bool is_figure(double value) { return value >= 0 && value < 1e12; }

bool lie_in(const std::vector<Point>& points, const Report& range) {
  auto earliest = range.from.at;
  return std::ranges::all_of(points, [&](const Point& point) {
    const auto time = point.time.at;
    if (time < earliest || time > range.to.at || (time - range.from.at) % range.step != Duration::zero())
      return false;
    earliest = time + range.step;
    return true;
  });
}

}  // namespace

void Use::add(const Use& other) {
  if (const auto all = seconds + other.seconds; all > 0) {
    cpu = (cpu * seconds + other.cpu * other.seconds) / all;
    memory_mb = (memory_mb * seconds + other.memory_mb * other.seconds) / all;
    seconds = all;
  }
  cpu_peak = std::max(cpu_peak, other.cpu_peak);
  memory_peak_mb = std::max(memory_peak_mb, other.memory_peak_mb);
  throttled_seconds += other.throttled_seconds;
  oom_kills += other.oom_kills;
}

double Use::throttled_share() const { return seconds > 0 ? std::min(throttled_seconds / seconds, 1.0) : 0; }

void Fit::add(const Fit& other) {
  if (reserved != other.reserved) {
    if (other.index > index || runs == 0) *this = other;
    return;
  }
  index = std::max(index, other.index);
  use.add(other.use);
  cpu_busy = std::max(cpu_busy, other.cpu_busy);
  longest_seconds = std::max(longest_seconds, other.longest_seconds);
  runs += other.runs;
}

void merge_task(std::vector<TaskUsage>& tasks, TaskUsage more) {
  const auto place = std::ranges::lower_bound(tasks, name_of(more), {}, name_of);
  if (place == tasks.end() || name_of(*place) != name_of(more)) {
    tasks.insert(place, std::move(more));
    return;
  }
  place->running += more.running;
  place->use.add(more.use);
  place->fit.add(more.fit);
  merge_points(place->points, more.points);
  std::ranges::move(more.instances, std::back_inserter(place->instances));
}

bool is_plausible(const Report& report, const Report& range) {
  bool good = report.nodes.size() <= 1;
  each_use(report, [&](const Use& use) {
    for (const auto figure : kFigures) good = good && is_figure(use.*figure);
  });
  for (const auto& task : report.tasks) {
    const auto& fit = task.fit;
    good = good && lie_in(task.points, range) && is_figure(fit.cpu_busy) && is_figure(fit.longest_seconds) &&
           is_figure(static_cast<double>(fit.reserved.cpu)) &&
           is_figure(static_cast<double>(fit.reserved.memory_mb));
  }
  for (const auto& route : report.routes)
    for (const auto& point : route.points) good = good && range.from <= point.time && point.time <= range.to;
  for (const auto& node : report.nodes) good = good && lie_in(node.points, range);
  return good;
}

void finish_report(Report& report) {
  const auto round = [](double& value) { value = std::round(value * 100) / 100; };
  for (auto& task : report.tasks) {
    task.advice = advise(task.fit);
    round(task.fit.cpu_busy);
    std::ranges::stable_sort(task.instances, [](const InstanceUsage& a, const InstanceUsage& b) {
      return std::tuple(a.running, a.use.oom_kills, a.use.memory_peak_mb) >
             std::tuple(b.running, b.use.oom_kills, b.use.memory_peak_mb);
    });
    task.instances.resize(std::min(task.instances.size(), limits::kUsageInstancesMax));
  }
  each_use(report, [&](Use& use) {
    for (const auto figure : kFigures) round(use.*figure);
  });
}

std::string report_to_json(const Report& report) { return to_json(report); }

Result<Report> report_from_json(std::string_view text) {
  // An element of two bytes takes hundreds once it is decoded.
  if (elements_in(text) > kReportElementsMax) return invalid("the report has too many entries");
  return from_json<Report>(text, {.bytes = text.size()});
}

}  // namespace core::usage
