// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/bridge.h"

#include <fcntl.h>
#include <linux/if_ether.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <format>

#include "agent/addresses/network.h"
#include "agent/client/networks/name_space.h"
#include "agent/client/networks/netlink.h"
#include "agent/client/networks/wiring.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"

namespace agent::client {
namespace {

using addresses::Network;
using core::Result;
using core::Status;
using netlink::bytes_of;

Result<std::vector<Network>> bridge_subnets(const BridgeOptions& bridge) {
  std::vector<Network> out;
  for (const bool v4 : {true, false}) {
    const auto& text = v4 ? bridge.subnet : bridge.subnet_ipv6;
    if (text.empty()) continue;
    auto subnet = addresses::parse_network(text);
    if (!subnet || subnet->ipv4() != v4 || subnet->prefix > subnet->width - 2)
      return core::invalid(
          std::format("client.bridge_network_subnet{} {} is not an IPv{} subnet with room for tasks",
                      v4 ? "" : "_ipv6", core::quoted(text), v4 ? 4 : 6));
    subnet->address = subnet->first();
    out.push_back(*subnet);
  }
  return out;
}

std::string gateway_in(const Network& subnet) { return wiring::ip_in(subnet, 1); }

// The MTU of the node's way to other networks; 0 if there is none. The kernel is asked for its route to an
// address that is reserved for documentation, so routing rules count too. No packet is sent.
std::uint32_t uplink_mtu(netlink::Socket& host, const Network& subnet) {
  rtmsg header{};
  header.rtm_family = subnet.ipv4() ? AF_INET : AF_INET6;
  header.rtm_dst_len = static_cast<unsigned char>(subnet.width);
  netlink::Request route(RTM_GETROUTE, 0, bytes_of(header));
  route.put(RTA_DST, netlink::address_bytes(subnet.ipv4() ? "192.0.2.1" : "2001:db8::1"));
  std::uint32_t mtu = 0;
  ifinfomsg device{};
  host.call(route, [&](std::string_view, const netlink::Attributes& found) {
    device.ifi_index = static_cast<int>(wiring::number_in(found.bytes(RTA_OIF)));
    mtu = wiring::number_in(found.nested(RTA_METRICS).bytes(RTAX_MTU));
  });
  if (mtu != 0 || device.ifi_index == 0) return mtu;
  netlink::Request link(RTM_GETLINK, 0, bytes_of(device));
  host.call(link, [&](std::string_view, const netlink::Attributes& found) {
    mtu = wiring::number_in(found.bytes(IFLA_MTU));
  });
  return mtu;
}

// With the uplink's MTU, a task asks its peers for segments that fit. Tunnels and the networks of some clouds
// drop larger ones without a notice. Only the route has it, so all ports of the bridge keep the same MTU.
Status add_default_route(netlink::Socket& socket, std::uint32_t link, const Network& subnet,
                         std::uint32_t mtu) {
  rtmsg header{};
  header.rtm_family = subnet.ipv4() ? AF_INET : AF_INET6;
  header.rtm_table = RT_TABLE_MAIN;
  header.rtm_protocol = RTPROT_BOOT;
  header.rtm_type = RTN_UNICAST;
  netlink::Request request(RTM_NEWROUTE, wiring::kCreate, bytes_of(header));
  request.put(RTA_GATEWAY, netlink::address_bytes(gateway_in(subnet))).put_u32(RTA_OIF, link);
  if (mtu != 0 && mtu < ETH_DATA_LEN) request.open(RTA_METRICS).put_u32(RTAX_MTU, mtu).close();
  return socket.ask(request, "add the default route");
}

// Those of an IPv4 subnet that is no longer configured, which may have been changed because it hid another
// network.
Status remove_other_addresses(netlink::Socket& host, std::uint32_t link, const Network& subnet) {
  std::vector<Network> found;
  ifaddrmsg which{};
  which.ifa_family = AF_INET;
  netlink::Request request(RTM_GETADDR, NLM_F_DUMP, bytes_of(which));
  TRY(host.ask(request, "list the addresses", 0,
               [&](std::string_view header, const netlink::Attributes& one) {
                 std::memcpy(&which, header.data(), sizeof which);
                 if (which.ifa_index != link || which.ifa_scope != RT_SCOPE_UNIVERSE) return;
                 Network own{0, subnet.width, which.ifa_prefixlen};
                 for (const char byte : one.bytes(IFA_ADDRESS))
                   own.address = own.address << 8 | static_cast<unsigned char>(byte);
                 if (own.first() != subnet.first() || own.prefix != subnet.prefix) found.push_back(own);
               }));
  for (const auto& own : found)
    TRY(wiring::change_address(host, RTM_DELADDR, link, addresses::format_address(own.address, own.width),
                               own.prefix));
  return core::ok_status();
}

// The bridge gets a MAC of its own. Otherwise it would take that of a port, and change it as ports go.
Result<std::uint32_t> make_bridge(netlink::Socket& host, const std::string& name,
                                  const std::vector<Network>& subnets) {
  auto create = wiring::link_request(RTM_NEWLINK, wiring::kCreate, name);
  create.put(IFLA_ADDRESS, wiring::mac_for(gateway_in(subnets.front())));
  create.open(IFLA_LINKINFO).put_text(IFLA_INFO_KIND, "bridge").close();
  TRY(host.ask(create, "create the bridge " + name, EEXIST));
  TRY(const auto link, wiring::find_link(host, name));
  if (link.kind != "bridge")
    return core::invalid("client.bridge_network_name: the interface " + name + " is not a bridge");
  wiring::set_ipv6_option(name, "accept_ra", "0");  // a task must not give the node routes
  auto raise = wiring::link_request(RTM_NEWLINK, 0, name, true);
  TRY(host.ask(raise.put_u32(IFLA_GROUP, core::client::firewall::kInterfaceGroup), "bring up " + name));
  for (const auto& subnet : subnets) {
    if (subnet.ipv4()) {
      TRY(remove_other_addresses(host, link.index, subnet));
    } else {
      wiring::set_ipv6_option(name, "accept_dad", "0");
      wiring::set_ipv6_option(name, "disable_ipv6", "0");
    }
    TRY(wiring::change_address(host, RTM_NEWADDR, link.index, gateway_in(subnet), subnet.prefix));
  }
  return link.index;
}

Status make_pair(netlink::Socket& host, const std::string& outside, std::uint32_t bridge, bool hairpin,
                 const std::string& name_space, const std::string& mac) {
  const posix::Descriptor space(::open(name_space.c_str(), O_RDONLY | O_CLOEXEC));
  if (space.number() < 0) return posix::failure("open " + name_space);
  auto create = wiring::link_request(RTM_NEWLINK, wiring::kCreate, outside, true);
  create.put_u32(IFLA_MASTER, bridge).put_u32(IFLA_NUM_TX_QUEUES, 1).put_u32(IFLA_NUM_RX_QUEUES, 1);
  create.open(IFLA_LINKINFO).put_text(IFLA_INFO_KIND, "veth").open(IFLA_INFO_DATA);
  create.open(VETH_INFO_PEER, bytes_of(wiring::link_header(false)))
      .put_text(IFLA_IFNAME, wiring::kInsideLink);
  create.put_u32(IFLA_NUM_TX_QUEUES, 1).put_u32(IFLA_NUM_RX_QUEUES, 1);
  create.put(IFLA_ADDRESS, mac).put_u32(IFLA_NET_NS_FD, static_cast<std::uint32_t>(space.number()));
  TRY(host.ask(create.close().close().close(), "create the veth pair " + outside));
  wiring::set_ipv6_option(outside, "disable_ipv6", "1");  // a port of a bridge needs no address
  if (!hairpin) return core::ok_status();
  auto turn = wiring::link_request(RTM_NEWLINK, 0, outside);
  turn.open(IFLA_LINKINFO).open(IFLA_INFO_SLAVE_DATA).put(IFLA_BRPORT_MODE, "\x01");
  return host.ask(turn.close().close(), "set the hairpin mode of " + outside);
}

}  // namespace

Result<core::client::firewall::Settings> bridge_settings(const BridgeOptions& bridge) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  if (bridge.name.size() >= IFNAMSIZ || !std::ranges::all_of(bridge.name, plain))
    return core::invalid("client.bridge_network_name " + core::quoted(bridge.name) +
                         " must have at most 15 letters, digits, '-', '_' and '.'");
  TRY(const auto subnets, bridge_subnets(bridge));
  core::client::firewall::Settings out{.bridge = bridge.name, .direct_routing = bridge.direct_routing};
  for (const auto& subnet : subnets)
    (subnet.ipv4() ? out.subnet.ipv4 : out.subnet.ipv6) = addresses::format_network(subnet);
  return out;
}

Result<core::json::Raw> join_bridge(const BridgeOptions& bridge, const std::string& id,
                                    const std::string& name_space) {
  TRY(bridge_settings(bridge));
  TRY(const auto subnets, bridge_subnets(bridge));
  TRY(auto host, netlink::Socket::open(NETLINK_ROUTE));
  TRY(auto inside, netlink::Socket::open(NETLINK_ROUTE, name_space));
  TRY(const auto master, make_bridge(host, bridge.name, subnets));
  TRY(posix::make_directories(bridge.addresses, 0755));
  std::vector<std::string> ips;
  for (const auto& subnet : subnets) {
    TRY(ips.emplace_back(), wiring::lease_address(bridge.addresses, subnet, id));
  }
  const auto outside = std::format("veth{:011x}", core::checksum(core::ByteView(id)) >> 20);
  TRY(make_pair(host, outside, master, bridge.hairpin, name_space, wiring::mac_for(ips.front())));
  auto raise = wiring::link_request(RTM_NEWLINK, 0, wiring::kInsideLink, true);
  TRY(inside.ask(raise, "bring up eth0"));
  TRY(const auto link, wiring::find_link(inside, wiring::kInsideLink));
  std::string listed;
  for (std::size_t i = 0; i < subnets.size(); ++i) {
    const auto& subnet = subnets[i];
    TRY(wiring::change_address(inside, RTM_NEWADDR, link.index, ips[i], subnet.prefix));
    TRY(add_default_route(inside, link.index, subnet, uplink_mtu(host, subnet)));
    listed +=
        std::format(R"({}{{"version":"{}","interface":2,"address":"{}/{}","gateway":"{}"}})",
                    i == 0 ? "" : ",", subnet.ipv4() ? 4 : 6, ips[i], subnet.prefix, gateway_in(subnet));
  }
  for (const auto& name : {outside, bridge.name}) TRY(wiring::find_link(host, name));
  return core::json::Raw{
      std::format(R"({{"cniVersion":"0.4.0","interfaces":[{{"name":"{}"}},{{"name":"{}"}},)"
                  R"({{"name":"{}","sandbox":{}}}],"ips":[{}]}})",
                  bridge.name, outside, wiring::kInsideLink, core::to_json(name_space), listed)};
}

// The pair goes before the addresses, because a process that is left can keep the namespace.
Status leave_bridge(const BridgeOptions& bridge, const std::string& id, const std::string& name_space) {
  if (is_name_space(name_space)) {
    TRY(auto inside, netlink::Socket::open(NETLINK_ROUTE, name_space));
    auto request = wiring::link_request(RTM_DELLINK, 0, wiring::kInsideLink);
    TRY(inside.ask(request, "remove the veth pair", ENODEV));
  }
  return wiring::release_addresses(bridge.addresses, id);
}

Status route_loopback(const BridgeOptions& bridge) {
  return posix::write_file("/proc/sys/net/ipv4/conf/" + bridge.name + "/route_localnet", "1");
}

}  // namespace agent::client
