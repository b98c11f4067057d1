// SPDX-License-Identifier: MPL-2.0
// A feature's part in a running client. ClientRole takes all roles through these stages, in the order of the
// features; only detach() goes in reverse. Roles must not depend on each other.
//
//   FeatureTable::make_role   the link to the servers exists; the node is not registered, and runs no task
//   attach()                  the node has its restored allocations; neither it nor the firewall has begun
//   begin()                   both have begun
//   detach()                  the node is about to be destroyed; also after a start that failed
//   the destructor            the node and its tasks' objects are gone; the link still exists
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/attachments/seeds.h"
#include "agent/client/feature_table.h"
#include "agent/client/local_node.h"
#include "agent/client/task_start.h"
#include "core/base/log.h"
#include "core/dns/message.h"
#include "core/metrics/registry.h"
#include "net/tls/context.h"

namespace agent {
class Gateway;
}

namespace agent::client {

class GroupNetworks;
class NodeDriver;
class NodeWatch;
class ServerLink;
class TaskHookDriver;
namespace oci {
class Hub;
}

// All of these outlive the role.
struct RoleContext {
  net::uv::Loop& loop;
  const config::Config& config;
  ServerLink& link;
  Gateway& gateway;
  std::shared_ptr<const GroupNetworks> networks;  // with a firewall
  oci::Hub& containers;
  core::metrics::Registry& metrics;
  std::function<net::tls::ContextPtr()> other_agents;  // for requests to those that speak https; may be unset
  core::Logger logger;                                 // the agent's
};

// What roles give the node before it is made. The node works without any of it.
struct NodeAdditions {
  core::model::Node& node;  // takes attributes and host volumes
  StartSteps steps = {};
  images::Supply* image_supply = nullptr;
  SeedTrash seed_trash = {};
};

// Valid until FeatureRole::detach() returns.
struct NodeParts {
  NodeDriver& driver;
  NodeWatch& watch;
  TaskHookDriver& hooks;
};

// Answers the DNS queries of this node's groups before the agent's DNS server does.
class GroupResolver {
 public:
  virtual ~GroupResolver() = default;
  // Makes the DNS server listen on some port of the address, and returns the port.
  using OpenDns = std::function<core::Result<std::uint16_t>(const std::string& ip)>;
  virtual void serve_dns_with(OpenDns open) = 0;
  virtual bool is_group(const std::string& ip) const = 0;
  // Unset: the question is not from such a group, or is for the DNS server to answer.
  virtual std::optional<core::dns::Reply> answer(const std::string& ip,
                                                 const core::dns::Question& question) const = 0;
};

class FeatureRole {
 public:
  virtual ~FeatureRole() = default;

  virtual void attach(const NodeParts&) {}
  virtual void begin(const NodeParts&) {}
  // Destroys all that refers to the NodeParts and must not outlive them.
  virtual void detach() {}

  // Gets each input from the servers before the node does.
  virtual void on_input(const core::client::Input&) {}
  // The addresses that the agent advertises have changed.
  virtual void on_moved(const config::Config&) {}
  // The agent is about to stop or to leave the cluster, and waits for `done`. Its tasks still run.
  virtual void announce_stop(const std::function<void()>& done) { done(); }
  // A development agent has removed all its allocations. Removes the rest from the host.
  virtual void tear_down(const std::function<void()>& done) { done(); }
  // Called after attach().
  virtual GroupResolver* resolver() { return nullptr; }
};

// For FeatureTable::make_role.
template <class Role>
std::unique_ptr<FeatureRole> make_role(const RoleContext& context, NodeAdditions& additions) {
  return std::make_unique<Role>(context, additions);
}

// For a feature's HTTP handlers. Null if the node has no role of that type.
template <class Role>
Role* find_role(const LocalNode& node) {
  for (const auto& role : node.roles())
    if (auto* found = dynamic_cast<Role*>(role.get())) return found;
  return nullptr;
}

}  // namespace agent::client
