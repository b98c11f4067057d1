// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/proxy_care_driver.h"

#include "agent/features/ingress/client/closed_ports.h"
#include "agent/features/ingress/client/silent_connections.h"
#include "core/base/text/join.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/traefik_files.h"
#include "core/model/cluster/stopping.h"

namespace agent::client {
namespace {

using core::ingress::kProxyTask;

// Empty for a local program.
std::string configured_image(const core::model::Task& task) {
  const auto option = task.config.find("image");
  if (option == task.config.end()) return {};
  const auto name = core::from_json<std::string>(option->second.text);
  return name.ok() ? *name : "";
}

std::set<std::string> images_of_proxy(const core::model::Allocation& alloc) {
  std::set out{configured_image(*core::client::task_of(alloc, kProxyTask))};
  for (const auto& service : core::client::group_of(alloc)->services)
    if (const auto lego = service.meta.find(core::ingress::kLegoImageMeta); lego != service.meta.end())
      out.insert(lego->second);
  out.erase("");
  return out;
}

std::optional<core::client::ProxyListener> listener_of_proxy(const core::client::AllocRunner& runner) {
  core::client::ProxyListener out;
  core::model::each_held_port(*runner.alloc(), [&](const std::string&, const core::model::Port& port) {
    if (port.label == "web") out.http_port = port.value;
    if (port.label == "websecure") out.https_port = port.value;
    if (port.label == core::ingress::kMetricsPort) out.has_health_route = true;
  });
  bool runs = false;
  runner.each_task([&](const std::string& task, const core::model::TaskState& state) {
    if (task != kProxyTask) return;
    runs = state.state == core::model::TaskStatus::running;
    out.since = state.started_at.at;
  });
  return runs && out.http_port != 0 && out.https_port != 0 ? std::optional(out) : std::nullopt;
}

// A copy of the proxy's allocation whose task runs `image`. Drivers can fetch an image only for a task.
core::model::AllocPtr proxy_with_image(core::model::Allocation alloc, const std::string& image) {
  auto job = *alloc.job;
  for (auto& group : job.groups)
    for (auto& task : group.tasks) {
      task.config.erase("force_pull");
      if (configured_image(task) == image) continue;
      task.driver = "docker";
      task.config = {{"image", {core::to_json(image)}}};
      task.pushed_image.clear();
    }
  alloc.job = std::make_shared<const core::model::Job>(std::move(job));
  return std::make_shared<const core::model::Allocation>(std::move(alloc));
}

}  // namespace

ProxyCareDriver::ProxyCareDriver(net::uv::Loop& loop, NodeDriver& node, const core::Logger& logger)
    : loop_(loop),
      node_(node),
      log_(logger.named("ingress")),
      client_(loop),
      care_(loop, [this](Care::Output& out) { carry_out(out); }) {
  node_.follow_allocs(lifetime_.guard(std::bind_front(&ProxyCareDriver::observe, this)));
  for (const auto& [id, runner] : node_.runners()) observe(id, &runner);
}

void ProxyCareDriver::observe(const core::AllocId& id, const core::client::AllocRunner* runner) {
  if (runner != nullptr && runner->alloc()->ns == core::model::kIngressNamespace && !runner->done() &&
      core::client::task_of(*runner->alloc(), kProxyTask) != nullptr) {
    proxies_[id] = runner->alloc();
    care_.tell(Care::Seen{id, images_of_proxy(*runner->alloc()), listener_of_proxy(*runner)});
  } else if (proxies_.erase(id) > 0) {
    care_.tell(Care::Seen{id});
  }
}

void ProxyCareDriver::carry_out(Care::Output& out) {
  for (const auto& call : out.started)
    std::visit([&](const auto& request) { start(call.id, request); }, call.request);
  for (const auto call : out.dropped) holds_.erase(call);
  // Deferred, since a step of the node would call observe() within this step.
  loop_.defer(lifetime_.guard([this, names = core::join(out.present, ",")] {
    node_.change_node([&](core::model::Node& node) {
      if (node.attributes.find(core::ingress::kImagesAttribute).value_or("") == names) return false;
      auto attributes = node.attributes.to_map();
      attributes.erase(core::ingress::kImagesAttribute);
      if (!names.empty()) attributes.emplace(core::ingress::kImagesAttribute, names);
      node.attributes = core::model::StringMap(attributes);
      return true;
    });
  }));
}

// The reply is deferred to the next turn of the loop, because handling it may destroy the SetupStep that
// calls `done`.
void ProxyCareDriver::start(core::CallId call, const Care::HoldImage& request) {
  const auto done = [this, call](const std::optional<SetupFailure>& failure) {
    if (!failure) return care_.tell_soon(Care::Replied{call, {core::Unit{}}});
    LOG(log_, warn, "cannot keep an image of the ingress; retrying", {"error", failure->error});
    care_.tell_soon(Care::Replied{call, failure->error});
  };
  auto& hold = holds_[call] =
      node_.hold_image(proxy_with_image(*proxies_.at(request.alloc), request.image), kProxyTask,
                       {.tell = [](const std::string&, const std::string&) {}, .done = done});
  if (!hold) done(SetupFailure{{core::Errc::unsupported, "this node cannot run " + request.image}});
}

void ProxyCareDriver::start(core::CallId call, const Care::CloseSilent& request) {
  net::uv::Done<core::Unit> done = lifetime_.guard([this, call](const core::Status& closed) {
    if (!closed.ok() && !std::exchange(warned_of_connections_, true))
      LOG(log_, warn, "silent connections stay open until the proxy's read timeout",
          {"error", closed.error()});
    care_.reply_to<Care::Replied>(call)(closed);
  });
  node_.slow_worker().submit_or_refuse(
      [request, now = loop_.wall()] { return close_silent_connections(request.proxy, now); },
      std::move(done));
}

void ProxyCareDriver::start(core::CallId call, const Care::ClosePorts& request) {
  change_ports(request, care_.reply_to<Care::Replied>(call));
}

void ProxyCareDriver::close(core::Duration time, std::move_only_function<void()> done) {
  for (const auto& [id, runner] : node_.runners())
    if (const auto listener = proxies_.contains(id) ? listener_of_proxy(runner) : std::nullopt)
      return change_ports({*listener, time, true},
                          [done = std::move(done)](const core::Status&) mutable { done(); });
  done();
}

void ProxyCareDriver::change_ports(const Care::ClosePorts& request, net::uv::Done<core::Unit> then) {
  if (!ports_worker_) ports_worker_.emplace(loop_, net::uv::Worker::Options{.name = "proxy-ports"});
  net::uv::Done<core::Unit> done =
      lifetime_.guard([this, then = std::move(then)](const core::Status& closed) mutable {
        if (!closed.ok()) LOG(log_, debug, "the proxy's ports stay as they are", {"error", closed.error()});
        then(closed);
      });
  ports_worker_->submit_or_refuse([request] { return close_ports(request); }, std::move(done));
}

void ProxyCareDriver::start(core::CallId call, const Care::ProbeRoutes& request) {
  client_.send({"127.0.0.1", static_cast<std::uint16_t>(request.proxy.http_port)},
               {.target = core::ingress::kHealthPath, .timeout = std::chrono::seconds(1)},
               [this, call](const core::Result<net::http::Response>& answer) {
                 const bool is_ready = answer.ok() && answer->status != 404;
                 care_.reply_to<Care::Replied>(call)(
                     is_ready ? core::ok_status() : core::Error{core::Errc::unavailable, "no routes yet"});
               });
}

}  // namespace agent::client
