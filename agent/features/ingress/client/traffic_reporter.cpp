// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/traffic_reporter.h"

#include <format>
#include <numeric>

#include "agent/features/ingress/client/file_end.h"
#include "core/base/limits/ingress.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "core/features/ingress/traefik_files.h"
#include "core/model/cluster/stopping.h"

namespace agent::client {
namespace {

// 0 unless it is a proxy with metrics.
std::uint16_t metrics_port(const core::model::Allocation& alloc) {
  std::uint16_t out = 0;
  if (alloc.ns == core::model::kIngressNamespace && alloc.job_id.text == core::ingress::kProxyJob)
    core::model::each_held_port(alloc, [&](const std::string&, const core::model::Port& port) {
      if (port.label == core::ingress::kMetricsPort) out = static_cast<std::uint16_t>(port.value);
    });
  return out;
}

}  // namespace

TrafficReporter::TrafficReporter(net::uv::Loop& loop, NodeDriver& node, Gateway& servers, NodeWatch& history,
                                 core::metrics::Registry& metrics)
    : node_(node),
      servers_(servers),
      history_(history),
      metrics_(metrics),
      client_(loop),
      meter_(
          loop,
          [this](Meter::Output& out) {
            for (const auto& call : out.calls.started)
              ask_proxy(call.request.alloc, meter_.reply_to<Meter::Replied>(call.id));
            if (out.samples) publish(std::move(*out.samples));
          },
          loop.wall()) {
  node_.follow_allocs(lifetime_.guard(std::bind_front(&TrafficReporter::observe, this)));
  for (const auto& [id, runner] : node_.runners()) observe(id, &runner);
}

void TrafficReporter::observe(const core::AllocId& id, const core::client::AllocRunner* runner) {
  Meter::Run run;
  if (runner != nullptr && metrics_port(*runner->alloc()) != 0)
    runner->each_task([&](const std::string& task, const core::model::TaskState& state) {
      if (task == core::ingress::kProxyTask && state.state == core::model::TaskStatus::running)
        run = {id, state.started_at.at};
    });
  if (!run.alloc.empty() || meter_.machine().run().alloc == id) meter_.tell(run);
}

void TrafficReporter::ask_proxy(const core::AllocId& id, Done done) {
  using Answer = core::Result<net::http::Response>;
  const auto get = [this, port = metrics_port(*node_.alloc(id))](const char* target,
                                                                 net::uv::Done<net::http::Response> then) {
    client_.send({"127.0.0.1", port}, {.target = target, .timeout = 2 * core::ingress::kReadingsApart},
                 std::move(then));
  };
  get(core::ingress::kMetricsTarget, [=, this, done = std::move(done)](const Answer& counts) mutable {
    if (!counts.ok() || counts->status != 200)
      return done(core::Error{core::Errc::unavailable, "the proxy does not answer"});
    get(core::ingress::kRejectedTarget,
        [this, id, done = std::move(done), text = counts->body.text()](const Answer& rejected) mutable {
          read_files(id, {text, rejected.ok() ? rejected->body.text() : ""}, std::move(done));
        });
  });
}

void TrafficReporter::read_files(const core::AllocId& id, core::ingress::ProxyTexts texts, Done done) {
  node_.slow_worker().submit_or_refuse(
      [texts = std::move(texts), log = log_,
       directory = node_.directory(id).path()]() mutable -> core::Result<core::ingress::ProxyReading> {
        TRY(const auto root, paths::open_root(directory));
        texts.routes =
            end_of_file(root.number(),
                        std::format("{}/{}", core::ingress::kProxyTask, core::ingress::kRoutesFile),
                        core::limits::kProxySecretsBytesMax)
                .text;
        texts.log = log->read_on(root.number(), directory);
        return core::ingress::read_proxy(texts);
      },
      std::move(done));
}

std::vector<core::metrics::Counter> TrafficReporter::counters_for(const core::usage::RouteKey& route) {
  core::metrics::Labels labels{{"namespace", route.ns}, {"job", route.job}, {"url", route.url}};
  std::vector out{
      metrics_.counter("nomad.ingress.requests", labels), metrics_.counter("nomad.ingress.refused", labels),
      metrics_.counter("nomad.ingress.errors", labels), metrics_.counter("nomad.ingress.abandoned", labels)};
  const auto& bounds = core::usage::kLatencyBounds;
  labels.push_back({"le", ""});
  for (std::size_t i = 0; i <= bounds.size(); ++i) {
    labels.back().value = i < bounds.size() ? std::format("{:g}", bounds[i]) : "+Inf";
    out.push_back(metrics_.counter("nomad.ingress.latency_bucket", labels));
  }
  return out;
}

// Samples that do not reach the leader are not sent again, since the next ones are more current.
void TrafficReporter::publish(std::vector<core::usage::RouteSample> samples) {
  auto before = std::exchange(counters_, {});
  for (const auto& sample : samples) {
    history_.record(sample);
    auto known = before.extract(sample.route);
    auto& counters = counters_[sample.route] = known ? std::move(known.mapped()) : counters_for(sample.route);
    const auto& traffic = sample.traffic;
    std::vector gains{traffic.requests, traffic.refused, traffic.errors, traffic.abandoned};
    std::partial_sum(traffic.latency.begin(), traffic.latency.end(), std::back_inserter(gains));
    for (std::size_t i = 0; i < gains.size(); ++i) counters[i].add(static_cast<double>(gains[i]));
  }
  for (const auto& [route, counters] : before)
    for (const auto& counter : counters) metrics_.forget(counter);
  std::erase_if(samples, [](const auto& one) {
    return one.traffic.requests == 0 && one.paths.empty() && one.rejection.empty();
  });
  if (samples.empty() || std::exchange(sending_, true)) return;
  servers_.command(core::server::ReportTraffic{node_.node().id, node_.node().secret_id, std::move(samples)},
                   lifetime_.guard([this](const core::Result<core::server::Answer>&) { sending_ = false; }));
}

}  // namespace agent::client
