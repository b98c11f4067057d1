// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traffic/meter.h"

#include "core/features/ingress/traffic/symptom.h"

namespace core::ingress {
namespace {

// Also adds what the metrics do not show to the route's traffic.
void add_logged_paths(const usage::RouteSample& reading, usage::RouteSample& out) {
  for (const auto& [name, path] : reading.paths) {
    add_path_sample(out.paths[name], path);
    const auto& logged = path.traffic;
    out.traffic.add({.requests = logged.unrouted,
                     .refused = logged.unrouted,
                     .not_found = logged.unrouted,
                     .looped = logged.looped,
                     .broken = logged.broken,
                     .blank = logged.blank,
                     .unrouted = logged.unrouted});
  }
}

}  // namespace

TrafficMeter::Output TrafficMeter::step(const Input& input, Now now) {
  Output out;
  if (const auto* run = std::get_if<Run>(&input); run != nullptr && std::exchange(run_, *run) != *run) {
    reading_ = 0;
    last_ = run_.started < began_ ? std::nullopt : std::optional(ProxyReading{});
    read_at_ = run_.alloc.empty() ? std::nullopt : std::optional(now.at);
  }
  if (const auto* reply = std::get_if<Replied>(&input); reply != nullptr && reply->call == reading_) {
    read_at_ = now.at + kReadingsApart;
    if (reply->result.ok()) out.samples = samples_of(*reply->as<ProxyReading>());
  }
  if (read_at_ && *read_at_ <= now.at) {
    read_at_.reset();
    reading_ = outbox_.call(run_);
  }
  out.calls = outbox_.take();
  return out;
}

std::vector<usage::RouteSample> TrafficMeter::samples_of(ProxyReading reading) {
  std::map<usage::RouteKey, usage::RouteSample> routes;
  for (const auto& [router, totals] : reading) {
    auto& sample = routes[totals.route];
    sample.route = totals.route;
    if (!totals.rejection.empty()) sample.rejection = totals.rejection;
    if (!last_) continue;
    add_logged_paths(totals, sample);
    sample.traffic.add(totals.traffic.since((*last_)[router].traffic));
    for (const auto& [address, traffic] : totals.instances) sample.instances[address].add(traffic);
  }
  last_ = std::move(reading);
  std::vector<usage::RouteSample> out;
  out.reserve(routes.size());
  for (auto& [route, sample] : routes) out.push_back(std::move(sample));
  return out;
}

}  // namespace core::ingress
