// SPDX-License-Identifier: MPL-2.0
// The networks of this node's allocations: created before their tasks start, found again after a restart of
// the agent, and removed after the tasks have ended. Each is recorded on disk before any part of it is made.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/client/driver.h"
#include "agent/client/networks/cni.h"
#include "agent/client/networks/firewall.h"
#include "agent/client/networks/remapped_users.h"
#include "core/client/alloc_setup.h"
#include "core/client/services/transparent_proxy.h"
#include "core/model/alloc/alloc.h"

namespace agent::client {

struct NetworkOptions {
  std::vector<std::string> plugins = {"/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"};
  std::string lists = "/opt/cni/config";  // the operator's lists, for mode "cni/<name>"
  BridgeOptions bridge = {};
  bool every_address = false;  // map ports on all addresses of the node, not only on the allocated one
  std::string records;         // directory for records
  std::string cluster_leases =
      {};  // directory; it outlasts a boot, so that addresses are not used again soon
  std::string name_spaces = "/var/run/netns";  // where `ip netns` looks for them
  std::vector<PortMapping> own_ports = {};     // the agent's
  Firewall* firewall = nullptr;                // for the loop's thread; null: only the mode "none" works
};

using core::client::asks_for_network;
using core::client::services::TrafficRedirect;

// Gives a namespace its link to the cluster network: a veth pair, and an address that is leased in the
// directory `leases` (wiring.h). Returns what a CNI plugin would. `from_loopback`: connections to the node's
// 127.0.0.1 may be forwarded to it. Blocking.
using JoinCluster = std::function<core::Result<core::json::Raw>(
    const std::string& leases, const std::string& id, const std::string& name_space, bool from_loopback)>;

// Errc::in_use for the first port that a program of the node, or one of `own_ports`, has. Each is checked on
// its `host_ip`. Blocking.
core::Status check_ports_free(const std::vector<core::model::Port>& ports,
                              const std::vector<PortMapping>& own_ports = {});

class GroupNetworks {
 public:
  // Tells the firewall of the networks that an earlier agent made.
  explicit GroupNetworks(NetworkOptions options);

  // Whether any network exists, including those of an earlier agent.
  bool any() const;
  // The network modes that this node supports, as in jobs: "none", "bridge", "cni/<name>".
  std::vector<std::string> modes() const;
  // The attribute "plugins.cni.version.<name>" for each plugin that jobs are constrained by.
  std::map<std::string, std::string> attributes() const;

  // `asked` contains hostname and DNS settings with ${...} replaced. Returns it with the other members filled
  // in. The mode "cluster" fails without `join`.
  core::Result<TaskNetwork> set_up(const core::model::Allocation& alloc, const std::string& region,
                                   TaskNetwork asked, const std::optional<TrafficRedirect>& redirect = {},
                                   const JoinCluster& join = {}) const;
  // Puts one container on the bridge. Its id stands for an allocation's in take_down().
  core::Result<CniAddress> set_up_container(const std::string& id,
                                            const std::vector<PortMapping>& ports) const;
  // What the firewall must be given before the tasks start.
  core::Result<fw::Endpoint> required_endpoint(const std::string& id) const;
  // The same for what an earlier agent has left. Nothing: no connected network has that id.
  std::optional<fw::Endpoint> endpoint(const std::string& id) const;
  const std::vector<PortMapping>& own_ports() const { return options_.own_ports; }
  Firewall* firewall() const { return options_.firewall; }
  std::string hosts_file(const core::AllocId& alloc) const { return directory(alloc) + "/hosts"; }
  std::string container_name_space(const std::string& id) const { return options_.name_spaces + "/" + id; }
  core::Status take_down(const core::AllocId& alloc) const;
  std::vector<std::string> ids() const;
  // Removes the networks of all allocations that are not in `allocs`.
  core::Status take_down_but(const std::set<core::AllocId>& allocs) const;

 private:
  using Mode = core::Keyword<core::model::NetworkMode>;
  struct Record;
  core::Result<CniList> list_for(const Mode& mode) const;
  core::Result<Record> read(const core::AllocId& alloc) const;
  core::Status write(const Record& record) const;
  core::Result<Record> connect(const core::model::Allocation& alloc, const std::string& region,
                               std::optional<TrafficRedirect> redirect, const std::string& remapped_root,
                               const JoinCluster& join) const;
  core::Status write_files(const core::AllocId& alloc, TaskNetwork& network, bool keeps_hosts) const;
  std::string directory(const core::AllocId& alloc) const { return options_.records + "/" + alloc.text; }
  core::Result<Record> make(Record record, const BridgeOptions& bridge, bool for_containers,
                            const std::optional<IdMaps>& owner, const JoinCluster& join = {}) const;
  core::Status wire(Record& record, const BridgeOptions& bridge, const JoinCluster& join) const;
  core::Status run_plugins(Record& record) const;
  core::Status remove_plugins(const Record& record) const;

  NetworkOptions options_;
  Cni cni_;
  bool found_bridge_ = false;  // an earlier agent left something on it
};

}  // namespace agent::client
