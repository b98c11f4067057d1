// SPDX-License-Identifier: MPL-2.0
// A site with visitors: from the texts that Traefik writes, through a node and the leader, to the stored
// problem.
#pragma once

#include <format>

#include "core/features/ingress/traffic/meter.h"
#include "core/features/ingress/traffic/problems.h"
#include "core/health/problems.h"
#include "core/model/settings/cluster_level.h"
#include "tests/unit/core/features/ingress/scene.h"

namespace test::ingress_scene {

struct SiteVisit {
  std::string path = "/";
  int status = 200;
  Duration took = 10ms;
  std::string visitor = {};  // empty: another one each time
  std::int64_t bytes = 100, announced = 100;
  int port = 0;  // 0: a new connection
  std::string method = "GET", host = "shop.example.com";
};

class VisitedSite : public IngressScene {
 public:
  using EachSecond = std::function<void(int second)>;

  explicit VisitedSite(Job first = site_job("default", {{.host = "shop.example.com", .https = false}}))
      : job(std::move(first)) {
    store(level_record(kLevel6));
    deploy();
    look();
  }

  // Registers `job` as the next version, and replaces its instance.
  void release() {
    ++job.version;
    deploy();
  }
  void change_leader() { watch_ = {}; }

  // The proxy answers by itself if the host has no router, or that has no instance.
  void visit(SiteVisit one) {
    const auto route = routing_.routes.find({"default", "site", "http://" + one.host});
    const bool routed = route != routing_.routes.end(), served = routed && !route->second.instances.empty();
    if (!served) one.status = routed ? 503 : 404;
    const auto router = routed ? route->second.routers.front() + "@file" : "";
    ++visits_;
    log_ += to_json(ingress::LoggedRequest{
                .visitor = one.visitor.empty() ? std::format("203.0.113.{}", visits_ % 251) : one.visitor,
                .method = one.method,
                .host = one.host,
                .path = routed ? one.path : "",
                .path_with_query = "",
                .status = one.status,
                .bytes = one.bytes,
                .duration = one.took,
                .router = router,
                .instance = served ? route->second.instances.begin()->first : "",
                .time = format_rfc3339(wall),
                .announced_bytes = std::to_string(one.announced),
                .visitor_port = std::to_string(one.port != 0 ? one.port : 1024 + visits_)}) +
            "\n";
    if (routed) ingress::count_latency(metrics_[{router, one.status}], one.took / 1.0s, 1);
  }

  // Returns the causes that were listed meanwhile; `none` for the time without a problem.
  std::set<health::CauseKind> pass(Duration time, const EachSecond& visitors = {}) {
    std::set<health::CauseKind> seen;
    for (const auto end = now + time; now < end; jump(1s)) {
      if (visitors) visitors(second_);
      if (++second_ % 5 == 0) read_proxy();
      if (second_ % 3 == 0) look();
      seen.insert(problem().cause);
    }
    return seen;
  }
  void jump(Duration time) { now += time, wall = wall + time; }

  health::Problem problem() const {
    const auto record = state.record({RecordKind::problem, kProblem});
    return record ? from_json<health::Problem>(record->doc.text).value() : health::Problem{};
  }

  Job job;
  usage::Traffic counted;  // as the usage history gets it
  int memories_written = 0;

 private:
  static constexpr const char* kProblem = "route/default/site/http://shop.example.com";

  void deploy() {
    if (instance_) {
      auto ended = *instance_;
      ended.desired_status = DesiredStatus::stop;
      ended.client_status = ClientStatus::complete;
      state.put(std::make_shared<const Allocation>(ended));
    }
    const auto added = add(job);
    instance_ = job.stop || job.groups[0].count == 0
                    ? nullptr
                    : run(added, 21000, [&](Allocation& alloc) { alloc.job_version = job.version; });
    settle();
    routing_ = ingress::routing_of(state, ingress::Book::of(state));
  }

  void read_proxy() {
    ingress::ProxyTexts texts{.routes = ingress::routes_file(routing_), .log = std::exchange(log_, {})};
    for (const auto& [series, traffic] : metrics_)
      for (std::size_t i = 0, sum = 0; i < traffic.latency.size(); ++i)
        texts.metrics += std::format(
            "traefik_router_request_duration_seconds_bucket{{code=\"{}\",protocol=\"http\",router=\"{}\",le="
            "\"{}\"}} {}\n",
            series.second, series.first,
            i < usage::kLatencyBounds.size() ? std::format("{}", usage::kLatencyBounds[i]) : "+Inf",
            sum += traffic.latency[i]);
    using Meter = ingress::TrafficMeter;
    const auto call = meter_.step(Meter::Run{AllocId{"proxy"}, kIngressNow}, {now, wall}).calls.started.at(0);
    const auto out = meter_.step(Meter::Replied{call.id, {ingress::read_proxy(texts).value()}}, {now, wall});
    for (const auto& sample : *out.samples) {
      counted.add(sample.traffic);
      watch_.note(from_json<usage::RouteSample>(to_compact_json(sample)).value(), now);
    }
  }

  void look() {
    const auto found = watch_.look(state, now, wall);
    memories_written += static_cast<int>(found.memories.records.size());
    apply(IngressChanged{found.memories, {}, {}});
    routing_ = ingress::routing_of(state, ingress::Book::of(state));
    const auto listed = state.record({RecordKind::problem, kProblem});
    const auto own =
        std::ranges::find(found.problems, kProblem, [](const auto& one) { return one.problem.id; });
    if (own != found.problems.end())
      store(health::problem_record(own->problem));
    else if (listed)
      change(RecordRemoved{listed});
  }

  ingress::RouteWatch watch_;
  ingress::TrafficMeter meter_{kIngressNow};
  ingress::Routing routing_;
  AllocPtr instance_;
  std::map<std::pair<std::string, int>, usage::Traffic> metrics_;  // by router and status
  std::string log_;
  int visits_ = 0, second_ = 0;
};

}  // namespace test::ingress_scene
