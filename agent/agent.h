// SPDX-License-Identifier: MPL-2.0
// A running agent: a server, a client or both, and the HTTP API in front of them.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/client/client_role.h"
#include "agent/config/config.h"
#include "agent/discovery/discovery_role.h"
#include "agent/discovery/rendezvous.h"
#include "agent/dns/dns_role.h"
#include "agent/early_refusal.h"
#include "agent/feature_roles.h"
#include "agent/http/api.h"
#include "agent/http/own_node.h"
#include "agent/http/streaming/event_hub.h"
#include "agent/http/streams.h"
#include "agent/log/audit_file.h"
#include "agent/metrics/telemetry.h"
#include "agent/process/origin.h"
#include "agent/server/server_role.h"
#include "agent/sign_in/sign_in.h"
#include "agent/tls.h"
#include "agent/whereabouts.h"
#include "net/http/server/router.h"
#include "net/http/server/server.h"
#include "net/relay/answerer.h"
#include "net/uv/loop.h"

namespace agent {

class Agent {
 public:
  // REQUIRES: the addresses of `config` are normalized (agent/whereabouts.h).
  // `on_failed`: the agent cannot continue. Destroy it afterwards, not inside this call. `telemetry`
  // outlives it.
  static core::Result<std::unique_ptr<Agent>> start(net::uv::Loop& loop, const config::Config& config,
                                                    metrics::Telemetry& telemetry,
                                                    std::function<void(const core::Error&)> on_failed,
                                                    core::Logger logger);
  ~Agent();

  // A server hands over leadership and answers open writes. Tasks that must not outlive the agent (those of a
  // dev agent) are stopped. Then calls `done`.
  void stop(std::function<void()> done);
  // Applies the settings that can change at run time: certificates, a client's servers, and the keys of RPC.
  // If the certificates are unusable, changes nothing.
  core::Status reload(const config::Config& fresh);
  // Opens the audit log again, if there is one.
  void reopen_audit();
  using Monitor =
      std::function<std::shared_ptr<void>(core::Level, bool json, std::function<void(std::string_view)>)>;
  // Sets the source of the log for /v1/agent/monitor.
  void monitor_with(Monitor monitor) { api_->self.monitor = std::move(monitor); }
  // Sets what /v1/agent/reload does.
  void reload_with(std::function<core::Status()> reload) { api_->self.reload = std::move(reload); }
  // Sets how a feature has the agent stopped, and another program started in its place.
  void replace_with(std::function<void(NextProgram)> replace) { replace_ = std::move(replace); }
  // The configuration in force. `advertise` has the addresses where others reach this agent.
  const config::Config& config() const { return config_; }
  // Leaves gracefully: a client marks its node as down, so that its work is placed elsewhere at once; a
  // server gives up its vote and leaves gossip.
  void leave(net::uv::Done<core::Unit> done);
  // After `on_failed`: a new agent with the same configuration repairs what has made this one fail.
  bool must_start_again() const { return server_ && server_->must_start_again(); }

 private:
  Agent(net::uv::Loop& loop, const config::Config& config, metrics::Telemetry& telemetry,
        core::Logger logger);
  core::Status start_roles(std::function<void(const core::Error&)> on_failed);
  core::Status start_audit();
  net::http::Handler logged(net::http::Handler handler);  // in the log, and the audit log if there is one
  net::http::Handler once_loaded(net::http::Handler handler);  // holds requests while the server loads
  net::http::Handler queued(net::http::Handler handler);       // on a server, until its loop has time
  core::Status start_http();
  void start_tunnels(net::http::ServerOptions options);
  void start_task_api(net::http::ServerOptions options);
  core::Status start_dns();
  void warn_of(const config::Tls& tls);
  core::Status reload_certificates(const config::Config& fresh);
  core::Status use_tls(const config::Config& fresh);
  void start_features();
  void diagnose(net::uv::Done<core::server::AgentFacts> done);
  void start_relay();
  void start_discovery();
  void moved(const config::Addresses& advertise);
  void offer_rendezvous(http::Self& self);
  void set_gauges();
  const core::server::AgentFacts& certificate();
  http::Self self();
  core::Index acl_reset() const;
  std::string stats_json() const;
  std::string member_json() const;

  net::uv::Loop& loop_;
  config::Config config_;
  core::Logger log_;
  metrics::Telemetry& telemetry_;
  Certificates certificates_;
  std::shared_ptr<net::rpc::Tls> rpc_tls_ = std::make_shared<net::rpc::Tls>();  // shared with all connections
  // Null: none is written. Shared only so that requests, which may outlive the agent, can hold a weak_ptr.
  // Before the halves, so that it gets the requests that they drop when they end.
  std::shared_ptr<AuditFile> audit_;
  std::unique_ptr<server::ServerRole> server_;
  std::unique_ptr<client::ClientRole> client_;
  std::unique_ptr<ClusterAcl> acl_probe_;  // null: there is a server here
  std::unique_ptr<http::Streams> streams_;
  std::unique_ptr<http::OwnNode> own_node_;
  std::unique_ptr<http::EventHub> events_;    // null: no server here, or events are disabled
  std::unique_ptr<sign_in::SignIn> sign_in_;  // null: no server here
  EarlyRefusal early_refusal_{loop_};
  std::unique_ptr<http::Api> api_;
  std::unique_ptr<net::http::Router> router_;
  std::unique_ptr<net::relay::Answerer> answerer_;
  std::unique_ptr<discovery::Rendezvous> rendezvous_;  // null: none is offered
  std::unique_ptr<net::http::Server> http_;
  std::unique_ptr<net::http::Server> for_tasks_;         // null: no client here
  std::unique_ptr<net::http::Server> for_tunnels_;       // the same
  std::unique_ptr<dns::DnsRole> dns_;                    // null: not enabled
  std::unique_ptr<discovery::DiscoveryRole> discovery_;  // after the halves, since it calls them
  FeatureRoles feature_roles_;
  Whereabouts whereabouts_;
  core::server::AgentFacts certificate_;
  core::Instant certificate_until_;
  std::function<void(NextProgram)> replace_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent
