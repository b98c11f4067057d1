// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/service_driver.h"
#include "agent/client/fingerprint/network.h"

#include <utility>

namespace agent::client::services {
namespace {

constexpr core::Duration kSettleTimeout = std::chrono::seconds(1);

Services::Settings service_settings(const core::Result<discovery::HttpService::Options>& consul,
                                    const core::NodeId& node) {
  return consul.ok() ? Services::Settings{node, consul->expected}
                     : Services::Settings{node, false, consul.error().detail};
}

}  // namespace

ServiceDriver::ServiceDriver(net::uv::Loop& loop, core::Result<discovery::HttpService::Options> consul,
                             ConsulTokens* tokens, NodeDriver& node, Gateway& servers,
                             std::function<void(bool)> on_consul, const core::Logger& logger)
    : loop_(loop),
      tokens_(tokens),
      node_(node),
      servers_(servers),
      on_consul_(std::move(on_consul)),
      settle_timer_(loop, [this] { std::exchange(on_settled_, nullptr)(); }),
      machine_(
          loop, [this](Output& out) { carry_out(out); }, service_settings(consul, node.node().id),
          logger.named("services"), loop.now()) {
  if (consul.ok()) consul_.emplace(loop, std::move(*consul), logger.named("services"));
  node_.follow_allocs([this](const auto& alloc, const auto* runner) { observe_alloc(alloc, runner); });
  node_.know_checks([this](const core::AllocId& alloc) { return machine_.machine().results(alloc); });
  for (const auto& [alloc, runner] : node_.runners()) observe_alloc(alloc, &runner);
  machine_.tell(core::client::Woke{});
}

void ServiceDriver::observe_alloc(const core::AllocId& alloc, const core::client::AllocRunner* runner) {
  const auto group = node_.address({alloc, ""});
  const Surroundings node{
      .node_address = std::string(node_.node().attributes.find("unique.network.ip-address").value_or("")),
      .env = [&](const std::string& task) { return node_.env(runner->alloc(), task); },
      .task_address =
          [&](const std::string& task) {
            return node_.address({alloc, task});
          },
      .group_address = group ? group->ip : "",
      .group_ipv6 = group ? group->ipv6 : "",
      .advertised = std::string(node_.node().attributes.find(kServiceAddressAttribute).value_or(""))};
  auto state = observe(runner, node);
  if (state)
    for (const auto& task : state->running) {
      const auto image = node_.healthcheck({alloc, task});
      state->image_schedules[task] = {core::Duration(image.interval), core::Duration(image.start_period),
                                      core::Duration(image.start_interval)};
    }
  machine_.tell(AllocObserved{alloc, std::move(state)});
}

void ServiceDriver::carry_out(Output& out) {
  for (auto& call : out.calls.started)
    std::visit([&](auto& request) { start(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled) probes_.erase(call);
  if (out.consul_present) on_consul_(*out.consul_present);
  // The inputs arrive in the next turn of the loop: at the start the node's driver has not begun yet.
  for (auto& input : out.to_client) node_.tell_soon(std::move(input));
  if (on_settled_ && machine_.machine().consul_settled()) settle_timer_.arm(loop_.now());
}

void ServiceDriver::start(core::CallId call, CallConsul& request) {
  net::uv::Done<core::Bytes> done = machine_.reply_to<Replied>(call);
  auto send = [this, request, done = std::move(done)](const core::Result<std::string>& token) mutable {
    if (!token.ok()) return done(token.error());
    consul_->send(
        request.put ? net::http::Method::put : net::http::Method::get, request.target,
        request.put.value_or(""),
        [this, done = std::move(done), token = *token](const core::Result<core::Bytes>& answer) mutable {
          if (!token.empty() && !answer.ok() && discovery::is_unknown_token(answer.error()))
            tokens_->lost(token);
          done(answer);
        },
        token->empty() ? std::nullopt : std::optional(*token));
  };
  if (tokens_ == nullptr || request.service.empty()) return send(std::string());
  tokens_->of_service(request.owner, request.service, lifetime_.guard(std::move(send)));
}

void ServiceDriver::start(core::CallId call, UpdateCatalog& request) {
  servers_.command(
      core::server::UpdateServices{.node = node_.node().id,
                                   .secret_id = node_.node().secret_id,
                                   .whole = request.update.whole,
                                   .services = std::move(request.update.services),
                                   .removed = std::move(request.update.removed)},
      [done = machine_.reply_to<Replied>(call)](const core::Result<core::server::Answer>& answer) mutable {
        done(answer.ok() ? core::ok_status() : core::Status(answer.error()));
      });
}

void ServiceDriver::start(core::CallId call, RunCheck& request) {
  const core::client::TaskId task{request.alloc, request.check.as.task_name};
  probes_[call] = std::make_unique<Probe>(
      loop_, request.check, tls_.of(request.check.as, loop_.now()),
      [this, task](InsideCommand command, std::function<void(CommandEnd)> done) {
        return node_.run_inside(task, std::move(command), std::move(done));
      },
      [this, call](CheckOutcome outcome) {
        // The probe is still executing this callback.
        loop_.defer([over = probes_.extract(call)] {});
        machine_.tell(Replied{call, Response(std::move(outcome))});
      },
      &tls_);
}

void ServiceDriver::settle(std::function<void()> done) {
  on_settled_ = std::move(done);
  settle_timer_.arm(loop_.now() +
                    (machine_.machine().consul_settled() ? core::Duration::zero() : kSettleTimeout));
}

void ServiceDriver::on_servers_ready() { machine_.tell(ServersReady{}); }

}  // namespace agent::client::services
