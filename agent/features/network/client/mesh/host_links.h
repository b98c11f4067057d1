// SPDX-License-Identifier: MPL-2.0
// The host's interfaces and IPv4 routes, read and changed over netlink. Blocking.
#pragma once

#include <cstring>
#include <map>
#include <string>

#include "agent/client/networks/netlink.h"
#include "core/features/network/client/mesh/host.h"

namespace agent::client::mesh {

// A netlink attribute or header in the host's byte order; zero if it is too short.
template <class T>
T native_in(std::string_view bytes) {
  T value{};
  if (bytes.size() >= sizeof value) std::memcpy(&value, bytes.data(), sizeof value);
  return value;
}
std::string ipv4_bytes(core::model::Ipv4 address);

struct HostLink {
  std::string name, kind;
  int mtu = 0;
  bool up = false;
};
using HostLinks = std::map<std::uint32_t, HostLink>;  // by index

core::Result<HostLinks> read_links(netlink::Socket& socket);
// Leaves Host::wireguard unset. Reads the routes of all routing tables.
core::Result<core::client::mesh::Host> read_host(netlink::Socket& socket, const HostLinks& links);
core::Result<core::model::HostRoutes> host_routes();

// A route of the main table. Several devices may have one for the same range, each with its own metric.
struct OwnRoute {
  core::model::Ipv4Range to;
  std::uint32_t link = 0, metric = 0;
  core::model::Ipv4 source = 0;
  int mtu = 0;
};
core::Status put_route(netlink::Socket& socket, const OwnRoute& route);
core::Status remove_route(netlink::Socket& socket, const OwnRoute& route);
core::Status put_address(netlink::Socket& socket, std::uint32_t link, core::model::Ipv4 address);
core::Status remove_address(netlink::Socket& socket, std::uint32_t link,
                            const core::client::mesh::HostInterface::Address& address);
core::Status create_kernel_device(netlink::Socket& socket, const std::string& name);
core::Status raise_link(netlink::Socket& socket, const std::string& name, int mtu);
// No error if it is gone already.
core::Status remove_link(netlink::Socket& socket, const std::string& name);

}  // namespace agent::client::mesh
