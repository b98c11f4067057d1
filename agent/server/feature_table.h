// SPDX-License-Identifier: MPL-2.0
// What a feature may add to a server: answers over RPC, a role that does its I/O, and the encryption of the
// secrets in its commands.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "agent/feature.h"
#include "agent/feature_roles.h"
#include "core/base/log.h"
#include "core/model/view.h"
#include "core/server/commands/command.h"
#include "net/rpc/dispatcher.h"
#include "net/tls/context.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace core::metrics {
class Registry;
}
namespace net::rpc {
class ClientPool;
}
namespace store {
class Env;
}

namespace agent::server {

class Archives;
class Forwarder;
class GossipHost;
class NodeTunnels;
class OwnKeyring;
class Queries;
class RaftWire;
class Secrets;
class ServerDriver;
class WrappingKeys;

class FeatureService {
 public:
  virtual ~FeatureService() = default;
  // Answers one of core::server::rpc_requests(), after the queue and the check of ACLs. False: the method is
  // not this service's, and `done` is left as it is.
  virtual bool answer(std::uint16_t method, core::ByteView body, net::uv::Done<core::Bytes>& done) = 0;
  // Registers the methods that need the connection, such as streams.
  virtual void serve(net::rpc::Dispatcher& /*dispatcher*/) {}
};

// All outlive the service.
struct ServiceParts {
  net::uv::Loop& loop;
  ServerDriver& driver;
  Queries& queries;
  Secrets& secrets;
  std::string data_dir;  // the server's
};

// All outlive the role.
struct RoleParts {
  net::uv::Loop& loop;
  store::Env& env;
  core::metrics::Registry& metrics;
  ServerDriver& driver;
  Forwarder& forwarder;
  Queries& queries;
  Archives& archives;
  WrappingKeys& wrapping;
  Secrets& secrets;
  net::rpc::ClientPool& peers;
  RaftWire& wire;
  net::rpc::Dispatcher& dispatcher;  // of the RPC port, which has served no request yet
  NodeTunnels& tunnels;
  GossipHost& gossip;
  OwnKeyring* gossip_keys;                             // null: gossip is not encrypted
  std::function<net::tls::ContextPtr()> other_agents;  // for HTTPS requests to nodes
};

using SealItems =
    std::function<core::Result<core::model::SealedItems>(const core::model::VariableKey&, core::ByteView)>;

struct FeatureTable {
  // The service starts before the RPC port opens, and ends after it has closed.
  std::unique_ptr<FeatureService> (*make_service)(const ServiceParts& parts) = nullptr;
  // The role starts after all other parts of the server, and ends before them. Routes find it in
  // http::Api::server_roles.
  core::Result<std::unique_ptr<FeatureRole>> (*start_role)(const RoleParts& parts,
                                                           const config::Config& config,
                                                           const core::Logger& logger) = nullptr;
  // A text that changes whenever the feature's orders for the node do, and may depend only on records. The
  // node gets it with its assignment, and then fetches the orders.
  std::string (*orders_stamp)(const core::model::StateView& view, const core::NodeId& node) = nullptr;
  // Set both or neither. The server that receives a command with secrets passes it through `seal_secrets`
  // before it goes to the leader.
  bool (*has_secrets)(const core::server::Command& command) = nullptr;
  core::Result<core::server::Command> (*seal_secrets)(core::server::Command command,
                                                      const SealItems& seal) = nullptr;
};

// The table that seals the secrets of the command; null if there is none.
inline const FeatureTable* sealer_of(const core::server::Command& command) {
  for (const auto* feature : features())
    if (const auto* table = feature->server;
        table != nullptr && table->has_secrets != nullptr && table->has_secrets(command))
      return table;
  return nullptr;
}

}  // namespace agent::server
