// SPDX-License-Identifier: MPL-2.0
#include <arpa/inet.h>
#include <linux/genetlink.h>
#include <linux/wireguard.h>
#include <netinet/in.h>

#include <array>

#include "agent/features/network/client/mesh/host_links.h"
#include "agent/features/network/client/mesh/wireguard.h"
#include "core/base/text/base64.h"

namespace agent::client::mesh::kernel {
namespace {

namespace cm = core::client::mesh;

struct Family {
  netlink::Socket socket;
  int id = 0;

  netlink::Request request(std::uint8_t command, int flags, const std::string& device) const {
    const genlmsghdr header{command, WG_GENL_VERSION, 0};
    netlink::Request out(id, flags, netlink::bytes_of(header));
    out.put_text(WGDEVICE_A_IFNAME, device);
    return out;
  }
};

core::Result<Family> open_family() {
  TRY(auto socket, netlink::Socket::open(NETLINK_GENERIC));
  const genlmsghdr header{CTRL_CMD_GETFAMILY, 1, 0};
  netlink::Request request(GENL_ID_CTRL, 0, netlink::bytes_of(header));
  request.put_text(CTRL_ATTR_FAMILY_NAME, WG_GENL_NAME);
  int id = 0;
  TRY(socket.ask(request, "find the kernel's WireGuard", 0,
                 [&](std::string_view, const netlink::Attributes& found) {
                   id = native_in<std::uint16_t>(found.bytes(CTRL_ATTR_FAMILY_ID));
                 }));
  return Family{std::move(socket), id};
}

std::string socket_address(const core::model::UdpEndpoint& endpoint) {
  const auto ip = netlink::address_bytes(endpoint.ip);
  if (ip.size() == sizeof(in_addr)) {
    sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(endpoint.port);
    v4.sin_addr = native_in<in_addr>(ip);
    return std::string(netlink::bytes_of(v4));
  }
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(endpoint.port);
  v6.sin6_addr = native_in<in6_addr>(ip);
  return std::string(netlink::bytes_of(v6));
}

std::string endpoint_text(std::string_view address) {
  const auto v4 = native_in<sockaddr_in>(address);
  const auto v6 = native_in<sockaddr_in6>(address);
  const void* ip = v4.sin_family == AF_INET ? static_cast<const void*>(&v4.sin_addr) : &v6.sin6_addr;
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (::inet_ntop(v4.sin_family, ip, text.data(), text.size()) == nullptr) return "";
  return core::model::UdpEndpoint{text.data(), ntohs(v4.sin_port)}.text();
}

// If a peer's subnets do not fit into one netlink message, the peer is repeated in the next, with only the
// remaining subnets.
void read_peer(const netlink::Attributes& one, cm::Device& device) {
  auto& peer = device.peers[core::to_base64(one.bytes(WGPEER_A_PUBLIC_KEY))];
  if (const auto time = one.bytes(WGPEER_A_LAST_HANDSHAKE_TIME); !time.empty()) {
    peer.has_handshake = native_in<std::int64_t>(time) != 0;
    peer.endpoint = endpoint_text(one.bytes(WGPEER_A_ENDPOINT));
    peer.keepalive = native_in<std::uint16_t>(one.bytes(WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL));
    peer.received = native_in<std::uint64_t>(one.bytes(WGPEER_A_RX_BYTES));
    peer.sent = native_in<std::uint64_t>(one.bytes(WGPEER_A_TX_BYTES));
  }
  one.nested(WGPEER_A_ALLOWEDIPS).each([&](std::uint16_t, std::string_view bytes) {
    const netlink::Attributes allowed(bytes);
    peer.subnets.push_back(
        core::model::ipv4_text(ntohl(native_in<std::uint32_t>(allowed.bytes(WGALLOWEDIP_A_IPADDR)))) + "/" +
        std::to_string(native_in<std::uint8_t>(allowed.bytes(WGALLOWEDIP_A_CIDR_MASK))));
  });
}

void put_peer(netlink::Request& request, const cm::PeerChange& peer) {
  const auto subnet = core::model::Ipv4Range::parse(peer.subnet);
  request.open(WGDEVICE_A_PEERS).open(0).put(WGPEER_A_PUBLIC_KEY, core::from_base64(peer.key).value_or(""));
  request.put_u32(WGPEER_A_FLAGS, subnet ? WGPEER_F_REPLACE_ALLOWEDIPS : WGPEER_F_REMOVE_ME);
  if (subnet) {
    if (const auto endpoint = core::model::UdpEndpoint::parse(peer.endpoint))
      request.put(WGPEER_A_ENDPOINT, socket_address(*endpoint));
    const auto keepalive = static_cast<std::uint16_t>(peer.keepalive);
    const std::uint16_t family = AF_INET;
    const auto prefix = static_cast<std::uint8_t>(subnet->prefix);
    request.put(WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, netlink::bytes_of(keepalive));
    request.open(WGPEER_A_ALLOWEDIPS).open(0).put(WGALLOWEDIP_A_FAMILY, netlink::bytes_of(family));
    request.put(WGALLOWEDIP_A_IPADDR, ipv4_bytes(subnet->first));
    request.put(WGALLOWEDIP_A_CIDR_MASK, netlink::bytes_of(prefix)).close().close();
  }
  request.close().close();
}

}  // namespace

bool available() { return open_family().ok(); }

core::Result<cm::Device> read(const std::string& name) {
  TRY(auto family, open_family());
  cm::Device device;
  auto request = family.request(WG_CMD_GET_DEVICE, NLM_F_DUMP, name);
  TRY(family.socket.ask(request, "read the device " + name, 0,
                        [&](std::string_view, const netlink::Attributes& part) {
                          if (const auto key = part.bytes(WGDEVICE_A_PUBLIC_KEY); !key.empty())
                            device.key = core::to_base64(key);
                          if (const auto port = part.bytes(WGDEVICE_A_LISTEN_PORT); !port.empty())
                            device.port = native_in<std::uint16_t>(port);
                          part.nested(WGDEVICE_A_PEERS).each([&](std::uint16_t, std::string_view peer) {
                            read_peer(netlink::Attributes(peer), device);
                          });
                        }));
  return device;
}

core::Status change(const std::string& name, const DeviceChange& change) {
  TRY(auto family, open_family());
  if (!change.private_key.empty()) {
    auto request = family.request(WG_CMD_SET_DEVICE, 0, name);
    request.put(WGDEVICE_A_PRIVATE_KEY, core::from_base64(change.private_key).value_or(""));
    request.put(WGDEVICE_A_LISTEN_PORT, netlink::bytes_of(change.port));
    TRY(family.socket.ask(request, "configure the device " + name));
  }
  for (const auto& peer : change.peers) {
    auto request = family.request(WG_CMD_SET_DEVICE, 0, name);
    put_peer(request, peer);
    TRY(family.socket.ask(request, "configure a peer of " + name));
  }
  return core::ok_status();
}

}  // namespace agent::client::mesh::kernel
