// SPDX-License-Identifier: MPL-2.0
// Networks of this host that jobs may refer to by name. Their addresses come from the configuration and the
// interfaces, and are updated when interfaces change.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "agent/config/client.h"
#include "core/model/node/host_networks.h"
#include "net/uv/addresses/interfaces.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client {

// For each network, finds the first address that is inside its `cidr` and on its `interface`, if these are
// set. Networks without an address now are left out. Configuration that cannot be parsed is reported in
// `troubles`.
core::model::HostNetworks find_host_networks(const std::vector<config::HostNetwork>& wanted,
                                             const std::vector<net::uv::Interface>& interfaces,
                                             std::vector<std::string>& troubles);

class HostNetworkWatch {
 public:
  // `changed` is called with the current networks whenever they change.
  HostNetworkWatch(net::uv::Loop& loop, std::vector<config::HostNetwork> wanted,
                   std::function<void(const core::model::HostNetworks&)> changed);

 private:
  void look();

  net::uv::Loop& loop_;
  std::vector<config::HostNetwork> wanted_;
  std::function<void(const core::model::HostNetworks&)> changed_;
  core::model::HostNetworks now_;
  net::uv::Timer timer_;
};

}  // namespace agent::client
