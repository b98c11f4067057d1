// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/mesh/host_links.h"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include <cerrno>

#include "core/client/firewall/rules.h"

namespace agent::client::mesh {
namespace {

using core::model::Ipv4;
using core::model::Ipv4Range;

Ipv4 ipv4_in(std::string_view bytes) { return ntohl(native_in<std::uint32_t>(bytes)); }

netlink::Request named_link_request(int type, int flags, const std::string& name, bool up = false) {
  ifinfomsg header{};
  header.ifi_flags = header.ifi_change = up ? IFF_UP : 0;
  netlink::Request request(type, flags, netlink::bytes_of(header));
  request.put_text(IFLA_IFNAME, name);
  return request;
}

netlink::Request route_request(int type, int flags, const OwnRoute& route) {
  rtmsg header{};
  header.rtm_family = AF_INET;
  header.rtm_dst_len = static_cast<unsigned char>(route.to.prefix);
  header.rtm_table = RT_TABLE_MAIN;
  header.rtm_scope = type == RTM_NEWROUTE ? RT_SCOPE_LINK : RT_SCOPE_NOWHERE;
  if (type == RTM_NEWROUTE) {
    header.rtm_protocol = RTPROT_BOOT;
    header.rtm_type = RTN_UNICAST;
  }
  netlink::Request request(type, flags, netlink::bytes_of(header));
  request.put(RTA_DST, ipv4_bytes(route.to.first)).put_u32(RTA_OIF, route.link);
  return request;
}

netlink::Request address_request(int type, int flags, std::uint32_t link, Ipv4 address, int prefix) {
  ifaddrmsg header{};
  header.ifa_family = AF_INET;
  header.ifa_prefixlen = static_cast<unsigned char>(prefix);
  header.ifa_index = link;
  netlink::Request request(type, flags, netlink::bytes_of(header));
  request.put(IFA_LOCAL, ipv4_bytes(address)).put(IFA_ADDRESS, ipv4_bytes(address));
  return request;
}

core::Result<core::model::HostRoutes> read_routes(netlink::Socket& socket, const HostLinks& links) {
  core::model::HostRoutes out;
  rtmsg which{};
  which.rtm_family = AF_INET;
  netlink::Request request(RTM_GETROUTE, NLM_F_DUMP, netlink::bytes_of(which));
  TRY(socket.ask(request, "list the routes", 0, [&](std::string_view header, const netlink::Attributes& one) {
    const auto route = native_in<rtmsg>(header);
    if ((route.rtm_type != RTN_UNICAST && route.rtm_type != RTN_LOCAL) ||
        (route.rtm_flags & RTM_F_CLONED) != 0)
      return;
    const auto link = links.find(native_in<std::uint32_t>(one.bytes(RTA_OIF)));
    out.push_back({Ipv4Range::around(ipv4_in(one.bytes(RTA_DST)), route.rtm_dst_len).text(),
                   link == links.end() ? "" : link->second.name,
                   native_in<std::uint32_t>(one.nested(RTA_METRICS).bytes(RTAX_MTU))});
  }));
  return out;
}

}  // namespace

std::string ipv4_bytes(Ipv4 address) {
  const std::uint32_t ordered = htonl(address);
  return std::string(netlink::bytes_of(ordered));
}

core::Result<HostLinks> read_links(netlink::Socket& socket) {
  HostLinks out;
  const ifinfomsg all{};
  netlink::Request request(RTM_GETLINK, NLM_F_DUMP, netlink::bytes_of(all));
  request.put_u32(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
  TRY(socket.ask(request, "list the interfaces", 0,
                 [&](std::string_view header, const netlink::Attributes& one) {
                   const auto link = native_in<ifinfomsg>(header);
                   out[static_cast<std::uint32_t>(link.ifi_index)] = {
                       one.text(IFLA_IFNAME), one.nested(IFLA_LINKINFO).text(IFLA_INFO_KIND),
                       native_in<int>(one.bytes(IFLA_MTU)), (link.ifi_flags & IFF_UP) != 0};
                 }));
  return out;
}

core::Result<core::client::mesh::Host> read_host(netlink::Socket& socket, const HostLinks& links) {
  std::map<std::uint32_t, core::client::mesh::HostInterface> found;
  for (const auto& [index, link] : links)
    if (link.up) found[index] = {link.name, link.mtu};
  ifaddrmsg which{};
  which.ifa_family = AF_INET;
  netlink::Request request(RTM_GETADDR, NLM_F_DUMP, netlink::bytes_of(which));
  TRY(socket.ask(request, "list the addresses", 0,
                 [&](std::string_view header, const netlink::Attributes& one) {
                   const auto address = native_in<ifaddrmsg>(header);
                   if (const auto link = found.find(address.ifa_index); link != found.end())
                     link->second.addresses.push_back({ipv4_in(one.bytes(IFA_LOCAL)), address.ifa_prefixlen});
                 }));
  core::client::mesh::Host host;
  for (auto& [index, interface] : found) host.interfaces.push_back(std::move(interface));
  TRY(host.routes, read_routes(socket, links));
  return host;
}

core::Result<core::model::HostRoutes> host_routes() {
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  TRY(const auto links, read_links(socket));
  return read_routes(socket, links);
}

core::Status put_route(netlink::Socket& socket, const OwnRoute& route) {
  auto request = route_request(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, route);
  request.put_u32(RTA_PRIORITY, route.metric).put(RTA_PREFSRC, ipv4_bytes(route.source));
  if (route.mtu > 0)
    request.open(RTA_METRICS).put_u32(RTAX_MTU, static_cast<std::uint32_t>(route.mtu)).close();
  return socket.ask(request, "add the route to " + route.to.text());
}

core::Status remove_route(netlink::Socket& socket, const OwnRoute& route) {
  auto request = route_request(RTM_DELROUTE, 0, route);
  return socket.ask(request, "remove the route to " + route.to.text(), ESRCH);
}

core::Status put_address(netlink::Socket& socket, std::uint32_t link, Ipv4 address) {
  auto request = address_request(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, link, address, 32);
  return socket.ask(request, "add the address " + core::model::ipv4_text(address), EEXIST);
}

core::Status remove_address(netlink::Socket& socket, std::uint32_t link,
                            const core::client::mesh::HostInterface::Address& address) {
  auto request = address_request(RTM_DELADDR, 0, link, address.ip, address.prefix);
  return socket.ask(request, "remove the address " + core::model::ipv4_text(address.ip), EADDRNOTAVAIL);
}

core::Status create_kernel_device(netlink::Socket& socket, const std::string& name) {
  auto request = named_link_request(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, name);
  request.open(IFLA_LINKINFO).put_text(IFLA_INFO_KIND, "wireguard").close();
  return socket.ask(request, "create the device " + name);
}

core::Status raise_link(netlink::Socket& socket, const std::string& name, int mtu) {
  auto request = named_link_request(RTM_NEWLINK, 0, name, true);
  request.put_u32(IFLA_MTU, static_cast<std::uint32_t>(mtu));
  return socket.ask(request.put_u32(IFLA_GROUP, core::client::firewall::kInterfaceGroup), "bring up " + name);
}

core::Status remove_link(netlink::Socket& socket, const std::string& name) {
  auto request = named_link_request(RTM_DELLINK, 0, name);
  return socket.ask(request, "remove the device " + name, ENODEV);
}

}  // namespace agent::client::mesh
