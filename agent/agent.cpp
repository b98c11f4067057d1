// SPDX-License-Identifier: MPL-2.0
#include "agent/agent.h"

#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <fstream>
#include <utility>

#include "agent/acl_probe.h"
#include "agent/client/networks/cni_list.h"
#include "agent/client/networks/task_dns.h"
#include "agent/config/audit.h"
#include "agent/diagnosis.h"
#include "agent/http/audit.h"
#include "agent/http/other_node.h"
#include "agent/http/pages.h"
#include "agent/http/routes.h"
#include "agent/http/task_api.h"
#include "agent/log/file.h"
#include "agent/server/cluster/server_tags.h"
#include "agent/server/enrollment/backups.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/version.h"
#include "core/server/rpc/methods.h"
#include "net/secure/keys.h"
#include "store/env_posix.h"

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

std::map<std::string, std::string> runtime_stats() {
  utsname host{};
  ::uname(&host);
  const auto processors = std::to_string(::sysconf(_SC_NPROCESSORS_ONLN));
  return {{"kernel.name", "linux"},  {"arch", host.machine},    {"version", std::string(core::kVersion)},
          {"cpu_count", processors}, {"max_procs", processors}, {"goroutines", "0"}};
}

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
  agent->start_renewal();
  telemetry.collect_with([self = agent.get()] { self->set_gauges(); });
  return agent;
}

void Agent::warn_of(const config::Tls& tls) {
  for (const auto& sentence : tls_warnings(tls)) LOG(log_, warn, sentence);
}

void Agent::set_gauges() {
  if (server_) server_->set_gauges();
  if (client_) client_->set_gauges(streams_->worker);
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
    auto started = server::ServerRole::start(
        loop_, config_, telemetry_.registry(),
        {.on_failed = on_failed, .tls = rpc_tls_, .own_certificate = [this] { return certificate(); }}, log_);
    if (!started.ok()) return core::within("server setup failed", std::move(started).error());
    server_ = std::move(*started);
  } else {
    // A client has a key only if it was given one for RPC, so the key vouches for servers without TLS.
    rpc_tls_->key_suffices = [](net::rpc::Role) { return true; };
  }
  if (config_.client.enabled) {
    auto started = client::ClientRole::start(
        loop_, config_,
        {.metrics = telemetry_.registry(),
         .own_server = server_ ? server_->credentials() : nullptr,
         .own_cluster = [this] { return server_ ? server_->cluster_id() : std::string(); },
         .other_agents = [this] { return certificates_.other_agents; },
         .rpc_tls = rpc_tls_},
        on_failed, log_);
    if (!started.ok()) return core::within("client setup failed", std::move(started).error());
    client_ = std::move(*started);
  }
  return core::ok_status();
}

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

net::http::Handler Agent::logged(net::http::Handler handler) {
  return [this, log = log_.named("http"), handler = std::move(handler)](net::http::Request request,
                                                                        net::http::Responder responder) {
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
    own_node_->history = &client_->use_history();
  }
  auto& gateway = server_ ? server_->gateway() : client_->gateway();
  api_ = std::make_unique<http::Api>(http::Api{.gateway = gateway,
                                               .self = self(),
                                               .streams = *streams_,
                                               .own_node = own_node_.get(),
                                               .compat = compat_of(config_.compat),
                                               .extra_headers = {}});
  api_->acl = config_.acl.enabled;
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
    api_->authority = &server_->authority();
    api_->backups = &server_->backups();
    api_->alerts = &server_->alerts();
  }
  for (const auto& [name, value] : config_.http_api_response_headers) api_->extra_headers.add(name, value);
  router_ = std::make_unique<net::http::Router>(http::routes(*api_));
  start_relay();
  net::http::ServerOptions options;
  options.connections_per_address_max =
      static_cast<std::size_t>(config_.limits.http_max_conns_per_client.value_or(100));
  options.limits.body_bytes_for = [server = server_ != nullptr](net::http::Method, std::string_view path) {
    return server && path == "/v1/operator/snapshot" ? core::limits::kSnapshotUploadBytesMax
                                                     : core::limits::kHttpBodyBytesMax;
  };
  // A request for another region is passed on as one message, so it cannot be streamed.
  options.limits.streams_body = [server = server_ != nullptr,
                                 region = config_.region](const net::http::Request& head) {
    const auto asked = head.query.get("region").value_or("");
    return server && head.path == "/v1/operator/snapshot" && (asked.empty() || asked == region);
  };
  options.request_timeout = config::limit_of(config_.limits.http_request_timeout);
  options.tls = certificates_.port;
  options.handshake_timeout = config::limit_of(config_.limits.https_handshake_timeout);
  options.on_bad_handshake = [this](const net::uv::Address& peer, const core::Error& why) {
    LOG(log_, debug, "a connection to the HTTP port failed in the TLS handshake", {"peer", to_string(peer)},
        {"error", why});
  };
  http_ = std::make_unique<net::http::Server>(
      loop_, logged([this](net::http::Request request, net::http::Responder responder) {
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

core::Status Agent::start_dns() {
  if (!config_.dns.enabled) return core::ok_status();
  const auto bridge = config_.client.bridge_network_name.empty() ? client::BridgeOptions().name
                                                                 : config_.client.bridge_network_name;
  auto started = dns::DnsRole::start(loop_, config_.dns, server_ ? server_->gateway() : client_->gateway(),
                                     core::Rng(net::secure::random_seed()),
                                     {client::node_name_servers, [bridge](const std::string& ip) {
                                        return client::is_task_address(ip, bridge);
                                      }});
  if (!started.ok()) return core::within("failed to start DNS listener", std::move(started).error());
  dns_ = std::move(*started);
  if (!client_ || !config_.dns.tasks.value_or(true) || !config_.dns.forward.value_or(true))
    return core::ok_status();
  auto served = client::add_task_dns_address();
  if (served.ok()) served = dns_->serve_tasks({client::kTaskDnsAddress, 53});
  if (served.ok())
    client_->use_name_servers(client::task_name_servers);
  else
    LOG(log_, warn, "containers and bridge groups cannot use this agent's DNS server",
        {"error", served.error()});
  return core::ok_status();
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

void Agent::start_renewal() {
  namespace cs = core::server;
  Renewal::Hooks hooks{
      .issue =
          [this](const cs::AskCertificate& ask, net::uv::Done<std::string> done) {
            if (server_) return server_->authority().renew(ask, cs::MemberRole::server, std::move(done));
            client_->ask_servers(cs::kRenewCertificate, core::to_compact_json(ask), std::move(done));
          },
      .listed = [this](const std::string& key) { return !server_ || server_->authority().knows(key); },
      .reload = [this] { return use_tls(config::Config(config_)); }};
  renewal_ = std::make_unique<Renewal>(loop_, config_, std::move(hooks), log_.named("tls"));
}

core::server::ClusterInfo Agent::cluster_info() const {
  core::server::ClusterInfo out{.region = config_.region, .authority = {}, .time = {loop_.wall()}};
  out.ready = (!client_ || client_->registered()) && (!server_ || server_->has_leader()) &&
              (!config_.tls.auto_renew || renewal_->listed());
  if (!server_) return out;
  out.authority = server_->authority().certificate();
  out.rpc_port = static_cast<std::uint64_t>(config_.ports.rpc);
  out.gossip_port = static_cast<std::uint64_t>(config_.ports.serf);
  return out;
}

void Agent::diagnose(net::uv::Done<core::server::AgentFacts> done) {
  std::vector<ServerPort> ports;
  if (server_)
    server_->gossip().members().for_each([&](const core::gossip::Member& member) {
      const auto other = server::server_in(member);
      if (!other || other->region != config_.region || other->id == server_->id() || !member.lives()) return;
      ports.push_back({member.name, other->rpc_address()});
      ports.push_back({member.name, to_string(member.endpoint)});
    });
  find_closed_ports(loop_, ports,
                    lifetime_.guard([this, done = std::move(done)](std::vector<std::string> closed) {
                      const auto gather = [config = config_, closed = std::move(closed), now = loop_.wall()] {
                        auto facts = facts_of(config);
                        facts.closed_ports = closed;
                        facts.time = {now};
                        return core::Result<core::server::AgentFacts>(std::move(facts));
                      };
                      if (const auto submitted = streams_->worker.submit(gather, done); !submitted.ok())
                        done(submitted.error());
                    }));
}

// The address where others reach this agent has changed, so those that were announced are wrong.
void Agent::moved(const config::Addresses& advertise) {
  config_.advertise = advertise;
  if (server_) server_->move(config_);
  if (client_) client_->move(config_);
  discovery_->stop([this] { loop_.defer(lifetime_.guard([this] { start_discovery(); })); });
}

void Agent::offer_rendezvous(http::Self& self) {
  const auto token = discovery::rendezvous_token(config_);
  if (!token) return;
  rendezvous_ = std::make_unique<discovery::Rendezvous>(*token);
  self.rendezvous_visit = [this](std::string_view shown, core::ByteView body) {
    return rendezvous_->visit(shown, body, loop_.now());
  };
  self.rendezvous_leave = [this](std::string_view shown, const std::string& infrastructure,
                                 const std::string& address) {
    return rendezvous_->leave(shown, infrastructure, address);
  };
}

http::Self Agent::self() {
  http::Self self{
      .config_json = [this] { return config::to_json(config_); },
      .member_json = [this] { return member_json(); },
      .stats_json = [this] { return stats_json(); },
      .members_json =
          [this] { return server_ ? server::members_json(server_->gossip().members()) : std::string("[]"); },
      .servers = {},
      .set_servers = {},
      .client_health = {},
      .server_health = {},
      .join = {},
      .force_leave = {},
      .keyring = {},
      .regions = {},
      .raft_json = {},
      .name = config_.node_name,
      .region = config_.region,
      .datacenter = config_.datacenter,
      .issuer = config_.server.oidc_issuer,
      .vault_identity = config_.vault.default_identity.has_value(),
      .server = server_ != nullptr};
  if (client_) {
    self.servers = [this] { return client_->servers(); };
    self.set_servers = [this](const std::vector<std::string>& servers, net::uv::Done<core::Unit> done) {
      client_->set_servers(servers, std::move(done));
    };
  }
  if (server_) {
    self.join = [this](const std::vector<std::string>& addresses, net::uv::Done<std::size_t> done) {
      server_->join(addresses, std::move(done));
    };
    self.force_leave = [this](const std::string& name, bool prune) { server_->force_leave(name, prune); };
    self.keyring = [this](core::server::KeyringOp op, const std::string& key,
                          net::uv::Done<core::server::KeyringReport> done) {
      server_->keyrings().ask(op, key, std::move(done));
    };
    self.regions = [this] { return server_->regions().names(); };
    self.raft_json = [this] { return server_->raft_json(); };
    self.unformed = [this] { return server_->unformed(); };
    self.acl_reset = [this] { return acl_reset(); };
    self.autopilot = [this](bool stale, net::uv::Done<core::server::AutopilotReport> done) {
      server_->autopilot(stale, std::move(done));
    };
    self.schedulers_json = [this] { return server_->schedulers_json(); };
    self.schedulers = [this] { return server_->schedulers(); };
    self.set_schedulers = [this](config::Schedulers wish) { server_->set_schedulers(std::move(wish)); };
    self.leader_id = [this] { return server_->leader().value_or(core::ServerId{}).text; };
    self.sql = [this](std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string> done) {
      server_->sql().ask(std::move(sql), stale, allowed, std::move(done));
    };
    self.server_id = server_->id().text;
    self.level = [this] { return server_->level(); };
    self.acl_bootstrap_digest = [this] {
      std::string digest;
      std::ifstream(config_.server.data_dir + "/acl-bootstrap-digest") >> digest;
      return digest;
    };
  }
  self.cluster = [this] { return cluster_info(); };
  self.diagnose = [this](net::uv::Done<core::server::AgentFacts> done) { diagnose(std::move(done)); };
  const auto& tls = config_.tls;
  if (client_ && config_.client.remember_servers && tls.rpc && tls.verify_server_hostname &&
      !tls.rpc_upgrade_mode)
    self.server_hint = [this](const std::string& address) { client_->try_server(address); };
  self.debug = config_.enable_debug;
  if (!config_.log_file.empty()) self.log_file = log_file_path(config_.log_file);
  self.metrics_json = [this] { return telemetry_.json(); };
  if (config_.telemetry.prometheus_metrics) self.metrics_text = [this] { return telemetry_.prometheus(); };
  const auto healthy = [](bool ok, const char* otherwise) { return http::Health{ok, ok ? "ok" : otherwise}; };
  if (client_)
    self.client_health = [this, healthy] { return healthy(!client_->servers().empty(), "no known servers"); };
  if (server_)
    self.server_health = [this, healthy] { return healthy(server_->has_leader(), "No cluster leader"); };
  offer_rendezvous(self);
  return self;
}

// An operator who has lost all management tokens writes the index from the error message into this file. That
// allows another bootstrap.
core::Index Agent::acl_reset() const {
  std::ifstream file(config_.server.data_dir + "/acl-bootstrap-reset");
  core::Index index;
  file >> index.value;
  return file ? index : core::Index{};
}

std::string Agent::stats_json() const {
  std::map<std::string, std::map<std::string, std::string>> stats;
  if (server_) stats = server_->stats();
  if (client_) stats["client"] = client_->stats();
  stats["runtime"] = runtime_stats();
  return core::to_json(stats);
}

// An agent that is only a client is not a member of gossip.
std::string Agent::member_json() const {
  if (server_) return server::member_json(server_->gossip().self());
  return R"({"Name":"","Addr":null,"Port":0,"Tags":null,"Status":"none","ProtocolMin":0,"ProtocolMax":0,"ProtocolCur":0,"DelegateMin":0,"DelegateMax":0,"DelegateCur":0})";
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
  if (events_) events_->end_streams();
  discovery_->stop(part_done);
  if (server_)
    server_->stop(part_done);
  else
    part_done();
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
  renewal_->look();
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
  const auto server_leaves = [this, done = std::move(done)](const core::Result<core::Unit>& client_left) {
    if (!server_) return done(client_left);
    server_->leave([done, client_left] { done(client_left); });
  };
  if (client_)
    client_->leave(server_leaves);
  else
    server_leaves(core::Unit{});
}

}  // namespace agent
