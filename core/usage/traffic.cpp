// SPDX-License-Identifier: MPL-2.0
#include "core/usage/traffic.h"

#include <algorithm>
#include <format>
#include <numeric>

namespace core::usage {
namespace {

constexpr std::array kTrafficCounts{&Traffic::requests,    &Traffic::refused,   &Traffic::errors,
                                    &Traffic::unavailable, &Traffic::abandoned, &Traffic::not_found,
                                    &Traffic::redirected,  &Traffic::looped,    &Traffic::broken,
                                    &Traffic::blank,       &Traffic::unrouted};

}  // namespace

void Traffic::add(const Traffic& other) {
  for (const auto count : kTrafficCounts) this->*count += other.*count;
  if (other.latency.size() != kLatencyBounds.size() + 1) return;
  latency.resize(other.latency.size());
  std::ranges::transform(latency, other.latency, latency.begin(), std::plus{});
}

void Traffic::halve() {
  for (const auto count : kTrafficCounts) this->*count /= 2;
  for (auto& count : latency) count /= 2;
}

Traffic Traffic::since(const Traffic& before) const {
  auto out = *this;
  if (requests < before.requests) return out;
  const auto less = [](std::uint64_t a, std::uint64_t b) { return a - std::min(a, b); };
  for (const auto count : kTrafficCounts) out.*count = less(this->*count, before.*count);
  std::ranges::transform(latency, before.latency, out.latency.begin(), less);
  return out;
}

std::string Traffic::percentile(double share) const {
  auto left = share * std::accumulate(latency.begin(), latency.end(), 0.0);
  if (left == 0 || latency.size() <= kLatencyBounds.size()) return "";
  for (std::size_t i = 0; i < kLatencyBounds.size(); ++i) {
    left -= static_cast<double>(latency[i]);
    if (const auto bound = kLatencyBounds[i]; left <= 0)
      return bound < 1 ? std::format("<{:g}ms", bound * 1000) : std::format("<{:g}s", bound);
  }
  return std::format(">{:g}s", kLatencyBounds.back());
}

void merge_route(std::vector<RouteUsage>& routes, const RouteUsage& more) {
  auto route = std::ranges::lower_bound(routes, more.route, {}, &RouteUsage::route);
  if (route == routes.end() || route->route != more.route) route = routes.insert(route, {more.route});
  route->traffic.add(more.traffic);
  for (const auto& point : more.points) {
    auto same = std::ranges::lower_bound(route->points, point.time, {}, &TrafficPoint::time);
    if (same == route->points.end() || same->time != point.time)
      same = route->points.insert(same, {point.time});
    same->traffic.add(point.traffic);
  }
}

}  // namespace core::usage
