// SPDX-License-Identifier: MPL-2.0
// Where a server listens for RPC and how it introduces itself to other agents. Used by a running server and
// by one that repairs its directory (StartRepair).
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/config/config.h"
#include "net/rpc/client_pool.h"
#include "net/rpc/server.h"
#include "net/uv/address.h"

namespace agent::server {

net::uv::Address rpc_address(const config::Config& config);
// Where other agents reach the port: "host:port".
std::string advertised_rpc(const config::Config& config);
// What a server with these keys proves its identity with; null without keys: RPC is not encrypted.
std::shared_ptr<net::secure::Credentials> server_credentials(const std::optional<net::secure::Keyring>& keys);
// How connections are authenticated.
struct Protection {
  std::shared_ptr<const net::secure::Credentials> keys;  // null: the cluster has no key
  std::shared_ptr<const net::rpc::Tls> tls;
};
// For the port to which clients and other servers connect.
net::rpc::ServerOptions listener_options(const config::Config& config, const Protection& protection);
// For connections to servers of this region, and of other regions.
net::rpc::PoolOptions peer_options(const config::Config& config, const Protection& protection);
net::rpc::PoolOptions neighbour_options(const config::Config& config, const Protection& protection);

}  // namespace agent::server
