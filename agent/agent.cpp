// SPDX-License-Identifier: MPL-2.0
#include "agent/agent.h"

#include <sys/stat.h>
#include <unistd.h>

#include <utility>

#include "agent/client/networks/bridge.h"
#include "agent/client/networks/task_dns.h"
#include "agent/diagnosis.h"
#include "agent/feature_table.h"
#include "core/base/fields.h"
#include "core/server/rpc/methods.h"
#include "net/secure/keys.h"
#include "store/env_posix.h"

namespace agent {
namespace {

// Tasks that run as another user reach their directories through this one. One that exists stays as it is;
// if it cannot be made, the role that needs it says so.
void make_passable(const std::string& directory) {
  if (directory.empty() || ::access(directory.c_str(), F_OK) == 0) return;
  if (store::PosixEnv().make_directories(directory).ok()) ::chmod(directory.c_str(), 0711);
}

}  // namespace

Agent::Agent(net::uv::Loop& loop, const config::Config& config, metrics::Telemetry& telemetry,
             core::Logger logger)
    : loop_(loop),
      config_(config),
      log_(logger),
      telemetry_(telemetry),
      whereabouts_(
          loop, config, [this](const config::Addresses& advertise) { moved(advertise); }, logger) {
  config_.advertise = whereabouts_.addresses();
}

Agent::~Agent() {
  telemetry_.collect_with({});
  if (server_) server_->on_events({});
}

core::Result<std::unique_ptr<Agent>> Agent::start(net::uv::Loop& loop, const config::Config& config,
                                                  metrics::Telemetry& telemetry,
                                                  std::function<void(const core::Error&)> on_failed,
                                                  core::Logger logger) {
  std::unique_ptr<Agent> agent(new Agent(loop, config, telemetry, logger));
  for (const auto* table : feature_tables(&Feature::agent))
    if (table->before_start != nullptr) table->before_start(agent->config_, loop.wall(), logger);
  TRY(agent->certificates_, load_certificates(config));
  if (const auto& why = agent->certificates_.unusable)
    LOG(logger, warn, "cannot set up HTTPS requests to other agents", {"error", *why});
  TRY(agent->rpc_tls_->settings, load_rpc_tls(config));
  agent->warn_of(config.tls);
  TRY(agent->start_audit());
  TRY(agent->start_roles(std::move(on_failed)));
  TRY(agent->start_http());
  TRY(agent->start_dns());
  agent->start_discovery();
  agent->start_features();
  telemetry.collect_with([self = agent.get()] { self->set_gauges(); });
  return agent;
}

void Agent::warn_of(const config::Tls& tls) {
  for (const auto& sentence : tls_warnings(tls)) LOG(log_, warn, sentence);
}

void Agent::set_gauges() {
  if (server_) server_->set_gauges();
  if (client_) client_->set_gauges(streams_->worker);
  feature_roles_.set_gauges();
  if (const auto& port = rpc_tls_->settings.accepting; port && server_) {
    const auto handshakes = port->handshakes();
    telemetry_.registry().gauge("nomad.rpc.tls.full_handshakes").set(static_cast<double>(handshakes.full));
    telemetry_.registry()
        .gauge("nomad.rpc.tls.resumed_handshakes")
        .set(static_cast<double>(handshakes.resumed));
  }
  if (const auto end = certificate().certificate_expires.at; end.set())
    telemetry_.registry()
        .gauge("nomad.agent.tls.cert.expiration_seconds")
        .set(std::chrono::duration<double>(end - loop_.wall()).count());
}

// The file is read again from time to time, since renewals and operators replace it.
const core::server::AgentFacts& Agent::certificate() {
  if (loop_.now() < certificate_until_) return certificate_;
  certificate_until_ = loop_.now() + std::chrono::seconds(10);
  return certificate_ = certificate_facts(config_);
}

core::Status Agent::start_roles(std::function<void(const core::Error&)> on_failed) {
  if (config_.client.enabled)
    for (const auto& path : {config_.data_dir, config_.client.alloc_dir}) make_passable(path);
  if (config_.server.enabled) {
    auto started = server::ServerRole::start(loop_, config_, telemetry_.registry(),
                                             {.on_failed = on_failed,
                                              .tls = rpc_tls_,
                                              .own_certificate = [this] { return certificate(); },
                                              .other_agents = [this] { return certificates_.other_agents; }},
                                             log_);
    if (!started.ok()) return core::within("server setup failed", std::move(started).error());
    server_ = std::move(*started);
  }
  if (config_.client.enabled) {
    auto started = client::ClientRole::start(
        loop_, config_,
        {.metrics = telemetry_.registry(),
         .own_server = server_ ? server_->credentials() : nullptr,
         .own_cluster = [this] { return server_ ? server_->cluster_id() : std::string(); },
         .other_agents = [this] { return certificates_.other_agents; },
         .rpc_tls = rpc_tls_,
         .own_server_id = server_ ? server_->id() : core::ServerId{}},
        on_failed, log_);
    if (!started.ok()) return core::within("client setup failed", std::move(started).error());
    client_ = std::move(*started);
  }
  return core::ok_status();
}

// Without the cluster's DNS, tasks still need a forwarder if they cannot reach the node's own resolver.
core::Status Agent::start_dns() {
  const bool for_tasks = client_ && config_.dns.tasks.value_or(true) && config_.dns.forward.value_or(true);
  const bool enabled = config_.dns.enabled;
  const bool for_bridges = for_tasks && (enabled || (::geteuid() == 0 && client::tasks_need_forwarder()));
  if (!enabled && !client_) return core::ok_status();
  const auto bridge = config_.client.bridge_network_name.empty() ? client::BridgeOptions().name
                                                                 : config_.client.bridge_network_name;
  dns::DnsRole::Machine machine{
      client::node_name_servers,
      [bridge](const std::string& ip) { return client::is_task_address(ip, bridge); },
      {},
      {},
      {}};
  if (client_) machine.forwarded = std::bind_front(&client::NodeWatch::on_dns_query, &client_->watch());
  auto* const resolver = client_ ? client_->resolver() : nullptr;
  if (resolver != nullptr) {
    machine.is_group = std::bind_front(&client::GroupResolver::is_group, resolver);
    machine.answer = std::bind_front(&client::GroupResolver::answer, resolver);
  }
  const core::Rng rng(net::secure::random_seed());
  auto started = enabled
                     ? dns::DnsRole::start(loop_, config_.dns,
                                           server_ ? server_->gateway() : client_->gateway(), rng, machine)
                     : dns::DnsRole::forward_only(loop_, config_.dns, rng, machine);
  if (!started.ok()) return core::within("failed to start DNS listener", std::move(started).error());
  dns_ = std::move(*started);
  if (resolver != nullptr) resolver->serve_dns_with(std::bind_front(&dns::DnsRole::serve_groups, dns_.get()));
  if (!for_bridges) return core::ok_status();
  auto served = client::add_task_dns_address();
  if (served.ok()) served = dns_->serve_tasks({client::kTaskDnsAddress, 53});
  if (served.ok()) client_->serve_dns(client::kTaskDnsAddress);
  if (served.ok() && enabled) client_->use_name_servers(client::task_name_servers);
  if (!served.ok())
    LOG(log_, warn, "containers and bridge groups cannot use this agent's DNS server",
        {"error", served.error()});
  return core::ok_status();
}

void Agent::start_discovery() {
  discovery::DiscoveryRole::Halves halves;
  if (server_)
    halves.server = {
        .has_leader = [this] { return server_->has_leader(); },
        .join =
            [this](const discovery::Addresses& gossip, std::function<void()> done) {
              server_->join(gossip, [done = std::move(done)](const core::Result<std::size_t>&) { done(); });
            }};
  if (client_)
    halves.client = {
        .lost = [this] { return client_->lost(); },
        .found = [this](const discovery::Addresses& rpc) { client_->servers_found(rpc); },
        .consul_changed =
            [this](const std::optional<discovery::ConsulSelf>& consul) { client_->consul_is(consul); }};
  discovery_ = std::make_unique<discovery::DiscoveryRole>(loop_, config_, std::move(halves),
                                                          core::Rng(net::secure::random_seed()), log_);
}

void Agent::start_features() {
  const AgentParts parts{loop_,
                         config_,
                         server_.get(),
                         client_.get(),
                         [this] { return use_tls(config::Config(config_)); },
                         [this](NextProgram next) { replace_(std::move(next)); }};
  for (const auto* table : feature_tables(&Feature::agent))
    if (table->start_role != nullptr) feature_roles_.add(table->start_role(parts, log_));
}

// The address where others reach this agent has changed, so those that were announced are wrong.
void Agent::moved(const config::Addresses& advertise) {
  config_.advertise = advertise;
  if (server_) server_->move(config_);
  if (client_) client_->move(config_);
  feature_roles_.reload(config_);
  discovery_->stop([this] { loop_.defer(lifetime_.guard([this] { start_discovery(); })); });
}

void Agent::stop(std::function<void()> done) {
  const auto put_down = [this, done = std::move(done)] {
    if (!client_ || !config_.dev_mode) return done();
    client_->destroy_all(done);
  };
  const auto part_done = [left = std::make_shared<int>(2),
                          put_down] {  // shared by both callbacks
    if (--*left == 0) put_down();
  };
  const auto stop_parts = [this, part_done] {
    if (events_) events_->end_streams();
    discovery_->stop(part_done);
    if (server_)
      server_->stop(part_done);
    else
      part_done();
  };
  if (client_)
    client_->announce_stop(stop_parts);
  else
    stop_parts();
}

core::Status Agent::use_tls(const config::Config& fresh) {
  auto same_agent = config_;  // its role and region change only with a restart
  same_agent.tls = fresh.tls;
  TRY(auto rpc_tls, load_rpc_tls(same_agent));
  TRY(reload_certificates(fresh));
  rpc_tls_->settings = std::move(rpc_tls);
  same_agent.tls.http = config_.tls.http;
  config_.tls = same_agent.tls;
  return core::ok_status();
}

core::Status Agent::reload(const config::Config& fresh) {
  TRY(use_tls(fresh));
  warn_of(fresh.tls);
  feature_roles_.reload(fresh);
  if (server_) server_->reload(fresh);
  if (client_) client_->reload(fresh);
  return core::ok_status();
}

// Connections that exist keep theirs.
core::Status Agent::reload_certificates(const config::Config& fresh) {
  if (fresh.tls.http != config_.tls.http) return core::ok_status();  // only a restart changes that
  TRY(auto loaded, load_certificates(fresh));
  if (loaded.unusable && !certificates_.unusable) return *loaded.unusable;
  certificates_ = std::move(loaded);
  if (certificates_.port) http_->set_tls(certificates_.port);
  if (certificates_.port && for_tunnels_) for_tunnels_->set_tls(certificates_.port);
  streams_->other_agents = certificates_.other_agents;
  return core::ok_status();
}

void Agent::leave(net::uv::Done<core::Unit> done) {
  const auto server_leaves =
      [this, done = net::uv::SharedDone(std::move(done))](const core::Result<core::Unit>& client_left) {
        if (!server_) return done(client_left);
        server_->leave([done, client_left] { done(client_left); });
      };
  if (client_)
    client_->announce_stop([this, server_leaves] { client_->leave(server_leaves); });
  else
    server_leaves(core::Unit{});
}

}  // namespace agent
