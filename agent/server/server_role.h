// SPDX-License-Identifier: MPL-2.0
// The server half of an agent: recovers the state, runs Raft and gossip, answers RPC.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/config/config.h"
#include "agent/config/schedulers.h"
#include "agent/server/archives.h"
#include "agent/server/cluster/autopilot.h"
#include "agent/server/cluster/departures.h"
#include "agent/server/cluster/formation.h"
#include "agent/server/cluster/gossip_host.h"
#include "agent/server/cluster/joins.h"
#include "agent/server/cluster/membership.h"
#include "agent/server/cluster/regions.h"
#include "agent/server/cluster/replication.h"
#include "agent/server/feature_table.h"
#include "agent/server/forwarder.h"
#include "agent/server/keys/acl_enforcement.h"
#include "agent/server/keys/identities.h"
#include "agent/server/keys/keyrings.h"
#include "agent/server/local_gateway.h"
#include "agent/server/metrics/health_gauges.h"
#include "agent/server/metrics/job_gauges.h"
#include "agent/server/metrics/server_gauges.h"
#include "agent/server/node_tunnels.h"
#include "agent/server/queries/queries.h"
#include "agent/server/queries/sql_queries.h"
#include "agent/server/raft_wire.h"
#include "agent/server/repair/lender.h"
#include "agent/server/repair/log_repair.h"
#include "agent/server/rpc_listener.h"
#include "agent/server/rpc_options.h"
#include "agent/server/rpc_service.h"
#include "agent/server/server_driver.h"
#include "core/server/cluster/diagnosis.h"
#include "net/rpc/watchdog.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"
#include "store/env_posix.h"

namespace agent {
class History;
}

namespace agent::server {

struct HistoryOptions;
class Machines;

class ServerRole {
 public:
  struct Hooks {
    std::function<void(const core::Error&)> on_failed;  // this server cannot continue
    // The agent's, not null. The server sets its `revoked`.
    std::shared_ptr<net::rpc::Tls> tls;
    std::function<core::server::AgentFacts()> own_certificate = {};  // for alerts
    std::function<net::tls::ContextPtr()> other_agents = {};         // for HTTPS requests to nodes
  };

  // Errors name the cause: who uses the directory, what is damaged, which port is in use. `metrics`
  // outlive it.
  static core::Result<std::unique_ptr<ServerRole>> start(net::uv::Loop& loop, const config::Config& config,
                                                         core::metrics::Registry& metrics, Hooks hooks,
                                                         core::Logger logger);
  ~ServerRole();

  // Hands over leadership if this server leads and another can take over, waits for the answers to open
  // writes, then calls `done`. Takes two seconds at most.
  void stop(std::function<void()> done);

  // Gives up the vote and leaves gossip, then calls `done`; also when that takes too long.
  void leave(std::function<void()> done);

  Gateway& gateway() { return *gateway_; }
  ClusterAcl& acl() { return *acl_; }
  WorkQueue& work() { return driver_->work(); }
  core::server::EventRing& events() { return driver_->events(); }
  void on_events(std::function<void()> tell) { driver_->on_events(std::move(tell)); }
  const GossipHost& gossip() const { return *gossip_; }
  // As Joins::join.
  void join(const std::vector<std::string>& addresses, net::uv::Done<std::size_t> done) {
    joins_->join(addresses, std::move(done));
  }
  // Applies the settings in `fresh` that can change at run time: the keys of RPC, the token of replication.
  // Closes the connections that the agent's TLS settings no longer admit.
  void reload(const config::Config& fresh);
  // Takes the new advertised addresses from `config` and announces them.
  void move(const config::Config& config);
  // Empty before the first leader has created it.
  const std::string& cluster_id() const { return driver_->cluster_id(); }
  // Marks a member of gossip as left. If it has failed, it loses its vote too.
  void force_leave(const std::string& name, bool prune);
  // The leader's autopilot; with `stale` this server's, which knows the stored settings but not how others
  // do. While none are stored, those in the leader's configuration count, which only it knows.
  void autopilot(bool stale, net::uv::Done<core::server::AutopilotReport> done) {
    const bool knows = !has_leader() || driver_->view()->record(core::server::kAutopilotRecord) != nullptr;
    stale&& knows ? done(autopilot_->report()) : membership_->report({}, std::move(done));
  }
  History& history() { return *history_; }
  SqlQueries& sql() { return *sql_; }
  Regions& regions() { return *regions_; }
  // Has another server of this region answer the request; `server` is its id or name.
  void pass_to(const std::string& server, const net::http::Request& request,
               const net::http::Responder& responder, net::relay::Hooks hooks);
  NodeTunnels& tunnels() { return *tunnels_; }
  const FeatureRoles& feature_roles() const { return feature_roles_; }
  Keyrings& keyrings() { return *keyrings_; }
  // What this server proves its identity with; null: the cluster has no key.
  std::shared_ptr<const net::secure::Credentials> credentials() const { return credentials_; }
  // Sets the handler for HTTP requests that other agents forward over RPC. Without one they are refused.
  void on_passed(net::rpc::Dispatcher::OnRequest handler) { on_passed_ = std::move(handler); }
  const core::ServerId& id() const { return id_; }
  bool leads() const { return driver_->leads(); }
  // As those of ServerDriver.
  bool loading() const { return driver_->loading(); }
  void when_loaded(net::uv::Done<core::Unit> done) { driver_->when_loaded(std::move(done)); }
  // The server has failed, because its state database turned out damaged while it was loaded. The database is
  // removed, so a new server in the same directory builds another.
  bool must_start_again() const { return must_start_again_; }
  std::optional<core::ServerId> leader() const { return driver_->status().leader; }
  bool has_leader() const { return driver_->status().leader.has_value(); }
  // The Raft configuration as /v1/operator/raft/configuration shows it.
  std::string raft_json() const;
  std::shared_ptr<const core::model::StateView> state() const { return driver_->view(); }
  bool unformed() const { return driver_->configuration().peers.empty(); }
  const config::Schedulers& schedulers() const { return schedulers_; }
  // Holds until the agent is restarted. REQUIRES: their check() passes.
  void set_schedulers(config::Schedulers schedulers);
  // The workers as /v1/agent/schedulers shows them.
  std::string schedulers_json() const;
  // The "nomad", "raft" and "serf" sections of the agent's stats.
  std::map<std::string, std::map<std::string, std::string>> stats() const;
  // Call once per collection interval.
  void set_gauges();

 private:
  ServerRole(net::uv::Loop& loop, core::metrics::Registry& metrics, core::Logger logger);
  void start_raft(const config::Config& config, Recovered recovered, Meters meters, core::Rng& rng,
                  const core::Logger& logger, const std::function<void(const core::Error&)>& on_failed);
  core::Status start_services(const config::Config& config, const HistoryOptions& history,
                              core::metrics::Registry& metrics, core::Rng& rng, const core::Logger& logger);
  core::Status listen(const config::Config& config, core::Rng& rng, const core::Logger& logger);
  core::Status start_gossip(const config::Config& config, const std::string& rpc, core::Rng rng,
                            const core::Logger& logger, std::function<void(const core::Error&)> on_failed);
  void start_keyrings(const config::Config& config, const core::Logger& logger);
  net::rpc::PoolOptions vetted_peer_options(const config::Config& config);
  void connect_peers();
  void feed_watchdog();
  void send_load(const core::server::LoadReported& load);
  NodeTunnels::Hooks tunnel_hooks();
  void serve_passed(net::rpc::Dispatcher& dispatcher);
  void on_members(const std::vector<core::gossip::MemberEvent>& events);
  core::Status start_features(const config::Config& config, core::metrics::Registry& metrics,
                              std::function<net::tls::ContextPtr()> other_agents, const core::Logger& logger);
  void follow_revocations();
  void look_for_schedulers();
  void stopped();
  void announce_loaded();
  // Returns the error with which this server ends.
  core::Error discard_state(const core::Error& damage);
  Protection protection() const { return {credentials_, tls_}; }

  ServerGauges gauges_;
  HealthGauges health_gauges_;
  std::function<core::server::AgentFacts()> own_certificate_;
  store::PosixEnv env_;
  core::ServerId id_;
  std::string region_;
  config::Schedulers schedulers_;
  std::set<std::string> schedulers_missing_;               // on all servers of the region
  std::optional<net::secure::Keyring> keys_;               // moved to gossip when that starts
  std::shared_ptr<net::secure::Credentials> credentials_;  // null: the cluster has no key
  std::shared_ptr<net::rpc::Tls> tls_;
  core::WallTime started_;
  bool follows_keyring_ = true;                  // RPC has no keys of its own: it uses gossip's
  std::unique_ptr<net::rpc::ClientPool> peers_;  // connections to other servers
  std::unique_ptr<RaftWire> wire_;
  std::unique_ptr<ServerDriver> driver_;
  std::unique_ptr<Forwarder> forwarder_;
  std::unique_ptr<net::rpc::Watchdog> watchdog_;
  std::vector<net::uv::Address> others_;  // the servers that it connects to
  core::Duration pulse_{};
  core::Instant fed_at_;
  std::unique_ptr<Formation> formation_;
  std::unique_ptr<WrappingKeys> wrapping_;
  std::unique_ptr<Secrets> secrets_;
  std::unique_ptr<Queries> queries_;
  std::unique_ptr<SqlQueries> sql_;
  std::unique_ptr<History> history_;
  std::unique_ptr<Identities> identities_;
  std::unique_ptr<AclEnforcement> acl_;
  std::unique_ptr<JobGauges> job_gauges_;
  std::unique_ptr<VaultTokens> vault_;
  std::unique_ptr<RpcService> service_;
  std::unique_ptr<Archives> archives_;
  std::unique_ptr<Membership> membership_;
  std::unique_ptr<Machines> machines_;
  std::unique_ptr<Lender> lender_;
  std::unique_ptr<LogRepair> log_repair_;
  std::unique_ptr<LocalGateway> gateway_;
  std::vector<std::unique_ptr<FeatureService>> feature_services_;
  std::unique_ptr<RpcListener> listener_;
  std::unique_ptr<NodeTunnels> tunnels_;
  std::unique_ptr<GossipHost> gossip_;
  std::unique_ptr<Regions> regions_;
  std::unique_ptr<Replicator> replicator_;  // null: this region copies nothing
  std::unique_ptr<Departures> departures_;
  std::unique_ptr<Autopilot> autopilot_;
  std::unique_ptr<Joins> joins_;
  std::unique_ptr<OwnKeyring> own_keyring_;  // null: the cluster has no key
  std::unique_ptr<Keyrings> keyrings_;
  FeatureRoles feature_roles_;
  net::uv::Loop& loop_;
  core::Logger log_;
  std::function<void()> on_stopped_;
  bool must_start_again_ = false;
  net::rpc::Dispatcher::OnRequest on_passed_;
  core::Instant revocations_read_;
  net::uv::Timer patience_, revocations_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
