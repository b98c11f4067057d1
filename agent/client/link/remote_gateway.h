// SPDX-License-Identifier: MPL-2.0
// The HTTP API's access to the cluster on an agent without a server: every request goes to remote servers.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "agent/gateway.h"
#include "net/rpc/client_pool.h"
#include "net/uv/address.h"
#include "net/uv/lifetime.h"

namespace agent::client {

class RemoteGateway final : public Gateway {
 public:
  // Returns the servers in order of preference; called for each request. The pool must outlive the gateway.
  using Servers = std::function<std::vector<net::uv::Address>()>;
  // Queries carry the node's id and secret: servers with ACLs answer only nodes.
  RemoteGateway(net::rpc::ClientPool& pool, Servers servers, core::NodeId node, std::string secret)
      : pool_(pool), servers_(std::move(servers)), node_(std::move(node)), secret_(std::move(secret)) {}

  void command(core::server::Command command, net::uv::Done<core::server::Answer> done) override;
  void command_from(const core::model::Origin& origin, core::server::Command command,
                    net::uv::Done<core::server::Answer> done) override;
  // Heeds Query::cancellation. Errc::busy: too many blocking queries are waiting.
  void query(core::server::Query query, net::uv::Done<core::server::QueryAnswer> done) override;
  void leader(bool stale, net::uv::Done<std::string> done) override;
  // Saving and restoring are possible only on a server: Errc::unsupported.
  void save_state(bool stale, net::uv::Done<SavedState> done) override;
  void read_log(core::Index from, net::uv::Done<LogPage> done) override;
  void remove_server(core::server::ServerName which, net::uv::Done<core::Unit> done) override;
  void hand_over(core::server::ServerName to, net::uv::Done<core::server::HandedOver> done) override;
  void restore_state(ByteSource snapshot, RestoreOptions options, net::uv::Done<Restoration> done) override;
  void peers(net::uv::Done<std::vector<std::string>> done) override;
  void identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) override;

 private:
  // Returns 0 if it has called `done` already.
  net::rpc::CallId call(std::uint16_t method, core::Bytes body, bool repeatable,
                        net::uv::Done<core::Bytes> done);

  net::rpc::ClientPool& pool_;
  Servers servers_;
  core::NodeId node_;
  std::string secret_;
  std::size_t blocking_ = 0;  // queries in flight that wait for a change
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
