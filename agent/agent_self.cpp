// SPDX-License-Identifier: MPL-2.0
// The state and operations of an agent that the routes of /v1/agent use (http::Self).
#include <sys/utsname.h>
#include <unistd.h>

#include <fstream>
#include <utility>

#include "agent/agent.h"
#include "agent/diagnosis.h"
#include "agent/log/file.h"
#include "agent/server/cluster/formation.h"
#include "agent/server/cluster/server_tags.h"
#include "core/base/fields.h"
#include "core/base/version.h"
#include "core/server/nodes/identity.h"
#include "core/server/still_loading.h"

namespace agent {
namespace {

std::map<std::string, std::string> runtime_stats() {
  utsname host{};
  ::uname(&host);
  const auto processors = std::to_string(::sysconf(_SC_NPROCESSORS_ONLN));
  return {{"kernel.name", "linux"},  {"arch", host.machine},    {"version", std::string(core::kVersion)},
          {"cpu_count", processors}, {"max_procs", processors}, {"goroutines", "0"}};
}

}  // namespace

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
                    lifetime_.guard([this, done = std::move(done)](std::vector<std::string> closed) mutable {
                      std::vector<std::string> duplicates;
                      if (server_ && server_->leads())
                        duplicates = core::server::recent_duplicates(*server_->state(), loop_.wall());
                      const bool is_lonely = server_ && !server_->has_leader();
                      const auto gather = [=, config = config_, now = loop_.wall()] {
                        auto facts = facts_of(config);
                        if (is_lonely) facts.wrong_address = server::foreign_address(config.advertise.rpc);
                        facts.closed_ports = closed;
                        facts.duplicates = duplicates;
                        facts.time = {now};
                        return core::Result<core::server::AgentFacts>(std::move(facts));
                      };
                      streams_->worker.submit_or_refuse(gather, std::move(done));
                    }));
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
    self.set_schedulers = [this](config::Schedulers wanted) { server_->set_schedulers(std::move(wanted)); };
    self.leader_id = [this] { return server_->leader().value_or(core::ServerId{}).text; };
    self.sql = [this](std::string sql, bool stale, core::Duration allowed, net::uv::Done<std::string> done) {
      server_->sql().ask(std::move(sql), stale, allowed, std::move(done));
    };
    self.server_id = server_->id().text;
    self.acl_bootstrap_digest = [this] {
      std::string digest;
      std::ifstream(config_.server.data_dir + "/acl-bootstrap-digest") >> digest;
      return digest;
    };
  }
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
    self.server_health = [this, healthy] {
      if (server_->loading()) return healthy(false, core::server::kStillLoading);
      return healthy(server_->has_leader(), "No cluster leader");
    };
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

}  // namespace agent
