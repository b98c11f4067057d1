// SPDX-License-Identifier: MPL-2.0
// The HTTP API of an agent: on its port, in tunnels, for tasks, and forwarded by other agents.
#include <utility>

#include "agent/acl_probe.h"
#include "agent/agent.h"
#include "agent/config/audit.h"
#include "agent/http/audit.h"
#include "agent/http/other_node.h"
#include "agent/http/pages.h"
#include "agent/http/routes.h"
#include "agent/http/task_api.h"
#include "core/base/limits.h"

namespace agent {
namespace {

http::Compat compat_of(const std::string& word) {
  if (word == "off") return http::Compat::off;
  if (word == "v0.1.2") return http::Compat::v0_1_2;
  if (word == "v0.4.1") return http::Compat::v0_4_1;
  return http::Compat::automatic;
}

net::uv::Address http_address(const config::Config& config) {
  return {config.addresses.http.empty() ? config.bind_addr : config.addresses.http,
          static_cast<std::uint16_t>(config.ports.http)};
}

// A supervisor would restart a server whose health check is refused, and a holder would lose its lock.
core::server::Lane lane_of_request(const net::http::Request& request) {
  using enum core::server::Lane;
  if (request.path == "/v1/agent/health" || request.path == "/v1/metrics" ||
      (request.path.starts_with("/v1/var/") && request.query.get("lock-renew")))
    return prompt;
  return request.method == net::http::Method::get ? reads : writes;
}

}  // namespace

core::Status Agent::start_audit() {
  TRY(const auto audit, config::audit_of(config_));
  if (audit.file.empty()) return core::ok_status();
  audit_ = std::make_shared<AuditFile>(loop_, audit.file, log_.named("audit"));
  if (auto opened = audit_->open(); !opened.ok())
    return core::within("failed to open the audit log", std::move(opened).error());
  return core::ok_status();
}

void Agent::reopen_audit() {
  if (const auto opened = audit_ ? audit_->open() : core::ok_status(); !opened.ok())
    LOG(log_, error, "cannot reopen the audit log; writing to the old file", {"error", opened.error()});
}

// Even the token of a request may be unknown in the outline of the state, so only routes that need none pass.
net::http::Handler Agent::once_loaded(net::http::Handler handler) {
  if (!server_ || !server_->loading()) return handler;
  return [this, handler = std::move(handler)](net::http::Request&& request,
                                              net::http::Responder&& responder) {
    if (!server_->loading() || request.path == "/v1/agent/health" || request.path == "/v1/metrics")
      return handler(std::move(request), std::move(responder));
    server_->when_loaded(lifetime_.guard([this, handler, request, responder](const core::Status& loaded) {
      if (loaded.ok()) return handler(net::http::Request(request), net::http::Responder(responder));
      http::Call(*api_, net::http::Request(request), net::http::Responder(responder)).fail(loaded.error());
    }));
  };
}

net::http::Handler Agent::queued(net::http::Handler handler) {
  if (!server_) return handler;
  return [this, shared = std::make_shared<net::http::Handler>(std::move(handler))](
             net::http::Request&& request, net::http::Responder&& responder) {
    if (early_refusal_.refuses(request, responder))
      return http::Call(*api_, std::move(request), std::move(responder)).fail(core::server::overloaded());
    const auto lane = lane_of_request(request);
    const auto caller = caller_of(request);
    auto work = [this, shared, asked = std::move(request),
                 to = std::move(responder)](const core::Status& admitted) mutable {
      if (admitted.ok()) return (*shared)(std::move(asked), std::move(to));
      http::Call(*api_, std::move(asked), std::move(to)).fail(admitted.error());
    };
    server_->work().admit(lane, lifetime_.guard(std::move(work)), caller);
  };
}

net::http::Handler Agent::logged(net::http::Handler handler) {
  return [this, log = log_.named("http"), handler = once_loaded(queued(std::move(handler)))](
             net::http::Request&& request, net::http::Responder&& responder) {
    LOG(log, debug, "request", {"method", net::http::to_string(request.method)},
        {"path", http::path_to_log(request.path)});
    if (audit_)
      http::audit(*api_, request, responder,
                  [weak = std::weak_ptr<AuditFile>(audit_)](const std::string& line) {
                    if (const auto file = weak.lock()) file->add(line);
                  });
    handler(std::move(request), std::move(responder));
  };
}

core::Status Agent::start_http() {
  streams_ = std::make_unique<http::Streams>(loop_);
  streams_->program = net::isolate::kThisProgram;
  streams_->other_agents = certificates_.other_agents;
  if (client_) {
    own_node_ = std::make_unique<http::OwnNode>(loop_, client_->node(), streams_->worker);
    own_node_->watch = &client_->watch();
  }
  auto& gateway = server_ ? server_->gateway() : client_->gateway();
  api_ = std::make_unique<http::Api>(http::Api{.gateway = gateway,
                                               .self = self(),
                                               .streams = *streams_,
                                               .own_node = own_node_.get(),
                                               .compat = compat_of(config_.compat),
                                               .extra_headers = {}});
  api_->acl = config_.acl.enabled;
  api_->agent_roles = &feature_roles_;
  if (!server_)
    acl_probe_ = std::make_unique<AclProbe>(loop_, gateway, config_.client.state_dir, log_.named("acl"));
  api_->cluster_acl = server_ ? &server_->acl() : acl_probe_.get();
  api_->self.authority = config::authority_of(config_);
  api_->web_pages = config_.ui.enabled.value_or(true);
  const auto& search = config_.server.search;
  api_->search = {
      .enabled = search.fuzzy_enabled.value_or(true),
      .results = search.limit_results > 0 ? static_cast<std::uint64_t>(search.limit_results) : 100,
      .term_length = search.min_term_length > 0 ? static_cast<std::uint64_t>(search.min_term_length) : 2};
  if (server_ && config_.server.enable_event_broker.value_or(true)) {
    events_ = std::make_unique<http::EventHub>(loop_, server_->events(), &server_->history());
    server_->on_events([this] { events_->news(); });
    api_->events = events_.get();
  }
  if (server_) {
    sign_in_ = std::make_unique<sign_in::SignIn>(loop_);
    api_->sign_in = sign_in_.get();
    api_->history = &server_->history();
    api_->server_roles = &server_->feature_roles();
  }
  for (const auto& [name, value] : config_.http_api_response_headers) api_->extra_headers.add(name, value);
  router_ = std::make_unique<net::http::Router>(http::routes(*api_));
  start_relay();
  net::http::ServerOptions options;
  options.connections_per_address_max = static_cast<std::size_t>(
      config_.limits.http_max_conns_per_client.value_or(core::limits::kHttpConnectionsPerClient));
  static constexpr auto takes_snapshot = [](std::string_view path) {
    return path == "/v1/operator/snapshot" || path == "/v1/operator/snapshot/plan";
  };
  options.limits.body_bytes_for = [server = server_ != nullptr](net::http::Method, std::string_view path) {
    return server && takes_snapshot(path) ? core::limits::kSnapshotUploadBytesMax
                                          : core::limits::kHttpBodyBytesMax;
  };
  // A request for another region is passed on as one message, so it cannot be streamed.
  options.limits.streams_body = [server = server_ != nullptr,
                                 region = config_.region](const net::http::Request& head) {
    const auto asked = head.query.get("region").value_or("");
    return server && takes_snapshot(head.path) && (asked.empty() || asked == region);
  };
  options.request_timeout = config::limit_of(config_.limits.http_request_timeout);
  options.tls = certificates_.port;
  options.handshake_timeout = config::limit_of(config_.limits.https_handshake_timeout);
  options.on_bad_handshake = [this](const net::uv::Address& peer, const core::Error& why) {
    LOG(log_, debug, "a connection to the HTTP port failed in the TLS handshake", {"peer", to_string(peer)},
        {"error", why});
  };
  http_ = std::make_unique<net::http::Server>(
      loop_, logged([this](net::http::Request&& request, net::http::Responder&& responder) {
        router_->dispatch(std::move(request), std::move(responder));
      }),
      options);
  auto listening = http_->listen(http_address(config_));
  if (!listening.ok()) return core::within("failed to start HTTP listener", std::move(listening).error());
  api_->open = !http::is_loopback(listening->ip);
  start_tunnels(options);
  if (client_) start_task_api(std::move(options));
  return core::ok_status();
}

// A tunnel takes the place of a connection to the HTTP port: it has the same TLS, and tokens are checked
// alike.
void Agent::start_tunnels(net::http::ServerOptions options) {
  streams_->tunnel = [this](const core::NodeId& node, net::uv::Done<net::uv::Stream> done) {
    server_ ? server_->tunnels().open(node, std::move(done)) : client_->tunnel(node, std::move(done));
  };
  if (!client_) return;
  options.connections_per_address_max = core::limits::kOpenStreamsMax;  // one server asks for many users
  for_tunnels_ = std::make_unique<net::http::Server>(
      loop_,
      logged([router = http::routes_of_node(*router_)](net::http::Request request,
                                                       net::http::Responder responder) {
        router.dispatch(std::move(request), std::move(responder));
      }),
      std::move(options));
  client_->on_tunnel([this](net::uv::Stream stream, const net::uv::Address& server) {
    for_tunnels_->serve(std::move(stream), server);
  });
}

// What is sent through a socket does not leave the host, so it is not encrypted.
void Agent::start_task_api(net::http::ServerOptions options) {
  options.tls = nullptr;
  for_tasks_ = std::make_unique<net::http::Server>(loop_, logged(http::for_tasks(*api_, *router_)),
                                                   std::move(options));
  client_->on_task_connection([this](const core::AllocId& alloc, net::uv::Stream stream) {
    for_tasks_->serve(std::move(stream), {.ip = alloc.text, .port = 0});
  });
}

// Sends requests for other regions to them, and answers those that come from other agents.
void Agent::start_relay() {
  api_->pass_on = [this](const std::string& region, const net::http::Request& request,
                         const net::http::Responder& responder, net::relay::Hooks hooks) {
    if (server_)
      server_->regions().pass_on(region, request, responder, std::move(hooks));
    else
      client_->pass_on(request, responder, std::move(hooks));
  };
  if (!server_) return;
  api_->pass_to = [this](const std::string& server, const net::http::Request& request,
                         const net::http::Responder& responder, net::relay::Hooks hooks) {
    server_->pass_to(server, request, responder, std::move(hooks));
  };
  answerer_ = std::make_unique<net::relay::Answerer>(
      logged([this](net::http::Request request, net::http::Responder responder) {
        router_->dispatch(std::move(request), std::move(responder));
      }));
  server_->on_passed([this](const net::rpc::Inbound& inbound) {
    answerer_->answer(inbound, inbound.peer.hello.role == net::rpc::Role::neighbour
                                   ? net::http::Passed::last
                                   : net::http::Passed::once);
  });
}

}  // namespace agent
