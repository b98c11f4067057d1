// SPDX-License-Identifier: MPL-2.0
// The client part of an agent: its identity, its state on disk, its drivers, and its connection to the
// servers.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/csi/csi_role.h"
#include "agent/client/drivers/launcher.h"
#include "agent/client/drivers/oci/hub.h"
#include "agent/client/feature_role.h"
#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/fingerprint/host_networks.h"
#include "agent/client/grant_folder.h"
#include "agent/client/link/leaving.h"
#include "agent/client/link/remote_gateway.h"
#include "agent/client/link/server_link.h"
#include "agent/client/node_driver.h"
#include "agent/client/services/consul_tokens.h"
#include "agent/client/services/mesh_sockets.h"
#include "agent/client/services/service_driver.h"
#include "agent/client/task_hooks.h"
#include "agent/client/task_sockets.h"
#include "agent/client/usage/host_gauges.h"
#include "agent/client/usage/node_gauges.h"
#include "agent/client/usage/node_watch.h"
#include "agent/client/usage/task_counters.h"
#include "agent/client/usage/use_readings.h"
#include "agent/config/config.h"
#include "agent/discovery/consul_messages.h"
#include "net/relay/asker.h"
#include "net/uv/addresses/address_watch.h"
#include "net/uv/loop.h"
#include "store/env_posix.h"

namespace agent::client {

class LogForwarding;

class ClientRole {
 public:
  struct Lent {
    core::metrics::Registry& metrics;  // must outlive the role
    // RPC credentials of the server in this agent; null if there is no server or it has no key.
    std::shared_ptr<const net::secure::Credentials> own_server;
    HomeCluster::OwnServer own_cluster = {};                  // empty: this agent has no server
    std::function<net::tls::ContextPtr()> other_agents = {};  // for requests to those that speak https
    std::shared_ptr<const net::rpc::Tls> rpc_tls = {};        // null: RPC never uses TLS
    core::ServerId own_server_id = {};                        // empty: this agent has no server
  };
  static core::Result<std::unique_ptr<ClientRole>> start(net::uv::Loop& loop, const config::Config& config,
                                                         Lent lent,
                                                         std::function<void(const core::Error&)> on_failed,
                                                         core::Logger logger);
  ~ClientRole();

  Gateway& gateway() { return *gateway_; }
  // Forwards an HTTP request to a server that this client knows.
  void pass_on(const net::http::Request& request, const net::http::Responder& responder,
               net::relay::Hooks hooks);
  // See ServerLink.
  void tunnel(const core::NodeId& to, net::uv::Done<net::uv::Stream> done) {
    link_->tunnel(to, std::move(done));
  }
  void on_tunnel(ServerLink::OnTunnel serve) { link_->on_tunnel(std::move(serve)); }
  LocalNode& node() { return *driver_; }
  NodeWatch& watch() { return *watch_; }
  // Null if no role has one.
  GroupResolver* resolver();
  // Who answers when tasks connect to the socket of the task API.
  void on_task_connection(TaskSockets::OnConnection answer) { sockets_->on_connection(std::move(answer)); }
  std::vector<std::string> servers() const;
  // See ServerLink::change_servers.
  void set_servers(const std::vector<std::string>& servers, net::uv::Done<core::Unit> done) {
    link_->change_servers(servers, std::move(done));
  }
  // Whether the last request to the servers failed, or no server is known.
  bool lost() const { return unanswered_ || link_->servers().empty(); }
  bool registered() const { return answered_ && !unanswered_; }
  // The servers' answer to a request that may be sent twice.
  void ask_servers(std::uint16_t method, core::Bytes body, net::uv::Done<core::Bytes> done) {
    link_->ask(method, std::move(body), std::chrono::seconds(30), std::move(done));
  }
  // Somebody says that a server is there.
  void try_server(const std::string& address) {
    servers_found({address});
    link_->search();
  }
  // Addresses or names from discovery. They are tried after the servers that are known already.
  void servers_found(const std::vector<std::string>& servers);
  // Empty: the host has no Consul agent, or it no longer answers.
  void consul_is(const std::optional<discovery::ConsulSelf>& consul);
  // The section "client" of the agent's statistics.
  std::map<std::string, std::string> stats() const;
  // Called once per collection interval. The resource use of tasks is read on `files`.
  void set_gauges(net::uv::Worker& files);
  // For the resolv.conf of containers and bridge groups that start from now on.
  void use_name_servers(NetworkManager::NameServers servers) {
    driver_->use_name_servers(std::move(servers));
  }
  // Keeps port 53 of the address open for tasks in the firewalls of the host.
  void serve_dns(std::string address) { firewall_->serve_dns(std::move(address)); }
  // Stops and removes everything that runs here.
  void destroy_all(std::function<void()> done);
  // Updates the addresses that this agent advertises.
  void move(const config::Config& config);
  // After a configuration reload: connects to the configured servers if they changed, and uses the new TLS
  // key.
  void reload(const config::Config& fresh);
  // Comes before the agent leaves or stops; see FeatureRole.
  void announce_stop(const std::function<void()>& done) { await_roles(&FeatureRole::announce_stop, done); }
  // See Leaving. Called once.
  void leave(net::uv::Done<core::Unit> done);

 private:
  ClientRole(net::uv::Loop& loop, const config::Config& config, core::Logger logger)
      : loop_(loop), drain_(config.client.drain_on_shutdown), log_(std::move(logger)) {}
  core::Result<core::model::Node> make_node(const config::Config& config,
                                            const std::vector<std::unique_ptr<Driver>>& drivers,
                                            store::client_state::ClientDb& db, core::Rng& rng);
  std::vector<std::unique_ptr<Driver>> make_drivers(const config::Config& config);
  MakeStep artifact_step(const config::Config& config);
  void follow_consul_tokens();
  core::Result<core::Bytes> read_state_file(const std::string& path);
  void remember_servers(const std::string& path);
  core::Status connect(const config::Config& config, Lent& lent, const core::model::Node& node,
                       core::Rng rng);
  core::Status add_steps(const config::Config& config, core::Rng& rng, const core::Logger& logger,
                         NodeAdditions& additions, NodeDriver::Options& options);
  void make_roles(const RoleContext& context, NodeAdditions& additions);
  // Calls the roles from `first` on, each when the one before it is done.
  void await_roles(void (FeatureRole::*call)(const std::function<void()>&), const std::function<void()>& done,
                   std::size_t first = 0);
  void begin(const config::Config& config, const core::Logger& logger);
  void follow_network(const config::Config& config);
  void reload_servers(const config::Config& fresh);
  void reload_key(const config::Config& fresh);
  void hear(const core::client::Input& input);
  void make_gauges(const config::Config& config, core::metrics::Registry& metrics);
  void count_tasks();
  void forward_logs(const config::Config& config, std::shared_ptr<const KeptLogs> kept,
                    core::metrics::Registry& metrics);

  net::uv::Loop& loop_;
  store::PosixEnv env_;
  // Holds the instance (core/model/node/instance.h) as which the node has last registered.
  static constexpr const char* kInstanceFile = "instance";
  std::string node_id_, state_dir_, instance_;
  std::shared_ptr<net::secure::Credentials> credentials_;  // null: those of this agent's server, if any
  std::optional<Firewall> firewall_;
  NetworkOptions network_options_;
  std::shared_ptr<const GroupNetworks> networks_;
  std::unique_ptr<Launcher> launcher_;
  std::unique_ptr<oci::Hub> containers_;
  std::optional<GrantFolder> grants_;
  std::unique_ptr<ServerLink> link_;
  std::unique_ptr<RemoteGateway> gateway_;
  std::vector<std::unique_ptr<FeatureRole>> roles_;  // before the node, whose steps and tasks use them
  std::unique_ptr<TaskSockets> sockets_;
  std::unique_ptr<services::ConsulTokens> consul_tokens_;  // null if Consul has no access control
  std::unique_ptr<TaskHookDriver> hooks_, rehearsed_hooks_;
  std::unique_ptr<csi::CsiRole> csi_;
  std::unique_ptr<NodeDriver> driver_;
  std::optional<config::DrainOnShutdown> drain_;
  std::vector<std::string> configured_;  // configured servers
  bool answered_ = false;                // a registration has succeeded
  bool unanswered_ = false;              // the last registration or heartbeat failed
  core::Logger log_;
  std::unique_ptr<Leaving> leaving_;
  FingerprintOptions fingerprint_;
  core::model::CoreSet cores_;  // processor cores that tasks may use
  std::unique_ptr<net::uv::AddressWatch> network_;
  std::unique_ptr<HostNetworkWatch> host_networks_;  // null: no host networks are configured
  std::unique_ptr<NodeGauges> gauges_;
  std::unique_ptr<HostGauges> host_gauges_;  // null: host metrics are not published
  UseReadings use_{loop_};
  std::unique_ptr<NodeWatch> watch_;
  std::unique_ptr<TaskCounters> task_counters_;
  std::unique_ptr<services::ServiceDriver> services_;
  std::unique_ptr<services::MeshSockets> mesh_;
  std::vector<std::shared_ptr<LogForwarding>> log_forwarding_;
};

}  // namespace agent::client
