// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/probe.h"

#include "agent/features/network/client/mesh/tunnel_host.h"

namespace agent {

std::string missing_wireguard() {
  namespace cm = core::client::mesh;
  return client::mesh::find_wireguard() == cm::WireGuard::missing ? cm::kWireGuardMissing : "";
}

core::Result<std::string> free_network_range(const std::string& given) {
  TRY(const auto routes, client::mesh::host_routes());
  TRY(const auto range, core::model::choose_range(given, routes));
  return range.text();
}

core::Status remove_tunnels(const std::string& state_dir) { return client::mesh::remove_tunnels(state_dir); }

}  // namespace agent
