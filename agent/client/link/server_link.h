// SPDX-License-Identifier: MPL-2.0
// The client's connection to the servers. Sends the requests of core::client over RPC and returns the answers
// as inputs. When a watch ends, that is reported too; core::client decides whether to start a new one.
//
// Servers tell the client the addresses of all servers. The client tries them in a random order of its own,
// so that clients spread over the servers. Configured servers come after those, for the case that all others
// are lost; servers found by discovery come last. core/client/server_choice.h decides which one is used, and
// the watch and all open requests follow its choice.
//
// The client asks each new server for its cluster first, and refuses servers of another cluster
// (home_cluster.h).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/link/home_cluster.h"
#include "agent/client/link/server_names.h"
#include "agent/client/link/server_rounds.h"
#include "core/base/log.h"
#include "core/client/io.h"
#include "core/model/node/node.h"
#include "core/server/rpc/client_api.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/vault_grant.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/address.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::client {

class ServerLink {
 public:
  using Tell = std::function<void(core::client::Input)>;

  // `credentials` null: the client has no key. `tls` null: connections never use TLS.
  ServerLink(net::uv::Loop& loop, std::string region,
             std::shared_ptr<const net::secure::Credentials> credentials,
             std::shared_ptr<const net::rpc::Tls> tls, HomeCluster home, core::Rng rng, Tell tell,
             core::Logger logger);

  // Sets the node that is registered, and whose id and secret are sent with requests.
  void set_node(core::model::Node node) { node_ = std::move(node); }
  void send(const core::client::Request& request);
  // Keeps the requests of send() back until each hold() is matched by a release().
  void hold() { ++holds_; }
  void release();
  // Gets signed identity tokens for tasks of this node.
  void sign(std::vector<core::server::IdentityWanted> identities,
            net::uv::Done<core::server::SignedIdentities> done);
  // Gets a Vault token for a task from the servers.
  void derive(const core::client::TaskId& task, net::uv::Done<core::vault::Grant> done);
  // Sends any other request that may safely be sent twice; fills in the node's id and secret. Timeout zero:
  // no limit.
  template <class Request>
  void ask(Request request, core::Duration timeout, net::uv::Done<core::Bytes> done) {
    request.node = node_.id;
    request.secret_id = node_.secret_id;
    ask(Request::kMethod, core::to_compact_json(request), timeout, std::move(done));
  }
  void ask(std::uint16_t method, core::Bytes body, core::Duration timeout, net::uv::Done<core::Bytes> done);
  // Begins with the servers that an earlier run has learned, and calls `keep` when it learns others.
  void remember(const std::vector<std::string>& servers,
                std::function<void(const std::vector<std::string>&)> keep) {
    (void)learned_.set(servers);
    keep_ = std::move(keep);
  }
  // Calls `changed` when servers say that the node's host volumes are others; see NodeOrders::stamp.
  void follow_volumes(std::function<void(const std::string& stamp)> changed) {
    volumes_changed_ = std::move(changed);
  }
  // Calls `told` with the stamp of each assignment; see model::node_images_stamp().
  void follow_images(std::function<void(const std::string& stamp)> told) { images_told_ = std::move(told); }
  // Calls `restored` when the servers' state was replaced by a snapshot, which may lack what this node has
  // told them. The node is registered again in any case.
  void follow_restores(std::function<void()> restored) { restored_ = std::move(restored); }
  // A lease may end sooner than the grace period, so then no heartbeat waits for an election.
  void set_leased(bool leased) { has_leases_ = leased; }
  // Connects to the HTTP API of another node, through the servers.
  void tunnel(const core::NodeId& to, net::uv::Done<net::uv::Stream> done);
  // Sets who gets the tunnels that servers open to this node. REQUIRES: called once.
  using OnTunnel = std::function<void(net::uv::Stream, const net::uv::Address& server)>;
  void on_tunnel(OnTunnel serve);
  // Checks that the server in use reaches a leader, and moves to another one if it does not. For failures
  // that RPC does not show as such.
  void search();
  // Whether the servers refuse this agent because another machine holds the node. ask() then sends nothing.
  bool duplicate() const { return duplicate_.has_value(); }
  // Marks this node down, for a graceful shutdown.
  void mark_down(net::uv::Done<core::Unit> done);

  // For the start. Takes addresses and names; a name need not resolve yet. Errc::invalid for anything else.
  core::Status set_servers(const std::vector<std::string>& servers);
  // While the client runs. Refused without any change if an entry is not an address or a name that resolves.
  // Forgets the servers that were learned or discovered. The previous servers are used until one of the new
  // ones has answered.
  void change_servers(const std::vector<std::string>& servers, net::uv::Done<core::Unit> done);
  // Sets the servers found by discovery, which may be wrong. Replaces the previous result if all entries are
  // addresses or names.
  core::Status found(const std::vector<std::string>& servers) { return found_.set(servers); }
  // The addresses to try, in this order; the server in use and other connected ones come first.
  std::vector<net::uv::Address> servers() const;
  // The same without servers that an operator has replaced.
  std::vector<net::uv::Address> known() const;
  net::rpc::ClientPool& pool() { return pool_; }

 private:
  template <class Request>
  void call(const Request& request, net::uv::Done<core::Bytes> done);
  template <class Request>
  void report_life(const Request& request, net::uv::Done<core::server::Answer> done);
  void settle(const net::uv::Address& server);
  core::client::ServersSay said_in(const core::server::Answer& answer, core::Instant asked) const;
  void on(const core::client::Register& request);
  void on(const core::client::Heartbeat& request);
  void on(const core::client::Watch& request);
  void on(const core::client::Fetch& request);
  void on(const core::client::Report& report);

  void vet(net::rpc::Connection& server, net::uv::Done<core::Unit> done);
  void ask_for_node(net::rpc::Connection& server, const core::server::ClusterStatus& cluster,
                    const core::Error& refusal, net::uv::Done<core::Unit> done);
  void joined(const std::string& cluster);
  void look_home();
  void replace(std::vector<net::uv::Address> before);

  void on_epoch(core::Index epoch);
  void learn(const core::server::ClusterStatus& cluster, const net::uv::Address& from);
  std::vector<net::uv::Address> preferred() const;
  std::vector<net::uv::Address> in_use_first(std::vector<net::uv::Address> servers) const;
  std::vector<net::uv::Address> candidates() const;

  net::uv::Loop& loop_;
  core::Rng rng_;
  Tell tell_;
  core::model::Node node_;
  ServerNames names_;    // as configured
  ServerNames learned_;  // told by servers, in our random order
  ServerNames found_;
  std::vector<std::string> told_;
  std::vector<net::uv::Address> replaced_;  // used until one of the servers that replace them has answered
  core::Duration ttl_{}, grace_{};          // of the last heartbeat
  bool has_leases_ = false;
  std::vector<std::move_only_function<void()>> unsent_;  // requests to send once an address is known
  unsigned holds_ = 0;
  std::vector<core::client::Request> held_;
  HomeCluster home_;
  std::string vetted_for_;  // the cluster for which the current connections were checked
  net::rpc::Dispatcher dispatcher_;
  net::rpc::ClientPool pool_;
  ServerRounds rounds_;
  net::rpc::CallId watch_ = 0;
  std::function<void(const std::string&)> volumes_changed_;
  std::function<void()> restored_;
  std::function<void(const std::string&)> images_told_;
  std::function<void(const std::vector<std::string>&)> keep_;
  std::optional<core::Index> epoch_;  // the newest of any assignment
  std::optional<core::Error> duplicate_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
