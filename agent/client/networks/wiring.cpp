// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/wiring.h"

#include <fcntl.h>
#include <linux/if_link.h>
#include <net/if.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <format>

#include "agent/client/posix.h"

namespace agent::client::wiring {

using addresses::Network;
using core::Result;
using core::Status;
using netlink::bytes_of;

std::string ip_in(const Network& subnet, addresses::Bits offset) {
  return addresses::format_address(subnet.first() + offset, subnet.width);
}

Result<std::string> lease_address(const std::string& directory, const Network& subnet,
                                  const std::string& id) {
  const auto cursor = std::format("last_reserved_ip.{}", subnet.ipv4() ? 0 : 1);
  const auto text = posix::read_file(directory + "/" + cursor);
  const auto last = text.ok() ? addresses::parse_network(*text) : std::nullopt;
  const auto usable = subnet.last() - subnet.first() - 2;  // without the network, the gateway and broadcast
  const addresses::Bits start = last && subnet.holds(*last) ? last->address - subnet.first() - 1 : 0;
  for (addresses::Bits i = 0; i < usable; ++i) {
    const auto ip = ip_in(subnet, 2 + (start + i) % usable), path = directory + "/" + ip;
    const posix::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (file.number() < 0 && errno == EEXIST) continue;
    if (file.number() < 0) return posix::failure("create " + path);
    if (const auto written = posix::write_all(file.number(), id + "\r\n" + kInsideLink, path);
        !written.ok()) {
      ::unlink(path.c_str());
      return written.error();
    }
    (void)posix::replace_file(directory, cursor, ip, false);
    return ip;
  }
  return core::Error{core::Errc::no_space,
                     "all addresses of the subnet " + addresses::format_network(subnet) + " are in use"};
}

Status release_addresses(const std::string& directory, const std::string& id) {
  for (const auto& name : posix::list(directory)) {
    const auto path = directory + "/" + name;
    const auto holder = posix::read_file(path);
    if (holder.ok() && holder->starts_with(id + "\r\n") && ::unlink(path.c_str()) != 0 && errno != ENOENT)
      return posix::failure("remove " + path);
  }
  return core::ok_status();
}

ifinfomsg link_header(bool up) {
  ifinfomsg header{};
  header.ifi_flags = header.ifi_change = up ? IFF_UP : 0;
  return header;
}

netlink::Request link_request(int type, int flags, const std::string& name, bool up) {
  netlink::Request request(type, flags, bytes_of(link_header(up)));
  request.put_text(IFLA_IFNAME, name);
  return request;
}

std::uint32_t number_in(std::string_view attribute) {
  std::uint32_t number = 0;
  if (attribute.size() == sizeof number) std::memcpy(&number, attribute.data(), sizeof number);
  return number;
}

Result<Link> find_link(netlink::Socket& socket, const std::string& name) {
  Link link;
  auto request = link_request(RTM_GETLINK, 0, name);
  TRY(socket.ask(
      request, "find the interface " + name, ENODEV,
      [&](std::string_view header, const netlink::Attributes& found) {
        ifinfomsg info{};
        std::memcpy(&info, header.data(), sizeof info);
        link = {static_cast<std::uint32_t>(info.ifi_index), found.nested(IFLA_LINKINFO).text(IFLA_INFO_KIND)};
      }));
  return link;
}

std::string mac_for(const std::string& ip) {
  const auto bytes = netlink::address_bytes(ip);
  return "\x0e\x46" + bytes.substr(bytes.size() - 4);
}

Status change_address(netlink::Socket& socket, int type, std::uint32_t link, const std::string& ip,
                      int prefix) {
  const auto bytes = netlink::address_bytes(ip);
  const bool v4 = bytes.size() == 4, adds = type == RTM_NEWADDR;
  ifaddrmsg header{};
  header.ifa_family = v4 ? AF_INET : AF_INET6;
  header.ifa_prefixlen = static_cast<unsigned char>(prefix);
  header.ifa_flags = v4 ? 0 : IFA_F_NODAD;  // the leases rule out duplicates
  header.ifa_index = link;
  netlink::Request request(type, adds ? kCreate : 0, bytes_of(header));
  request.put(IFA_LOCAL, bytes).put(IFA_ADDRESS, bytes);
  if (const auto own = addresses::parse_network(std::format("{}/{}", ip, prefix));
      v4 && adds && own && prefix < own->width)
    request.put(IFA_BROADCAST, netlink::address_bytes(addresses::format_address(own->last(), own->width)));
  return socket.ask(request, (adds ? "add the address " : "remove the address ") + ip,
                    adds ? EEXIST : EADDRNOTAVAIL);
}

void set_ipv6_option(const std::string& device, const char* option, const char* value) {
  (void)posix::write_file("/proc/sys/net/ipv6/conf/" + device + "/" + option, value);  // IPv6 may be off
}

}  // namespace agent::client::wiring
