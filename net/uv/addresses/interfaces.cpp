// SPDX-License-Identifier: MPL-2.0
#include "net/uv/addresses/interfaces.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <fstream>
#include <memory>
#include <sstream>

#include "net/uv/address.h"

namespace net::uv {
namespace {

bool is_v6(std::string_view ip) { return ip.find(':') != std::string_view::npos; }
bool is_loopback(std::string_view ip) { return ip.starts_with("127.") || ip == "::1"; }

// RFC 1918 addresses.
bool is_private(const std::string& ip) {
  if (ip.starts_with("10.") || ip.starts_with("192.168.")) return true;
  if (!ip.starts_with("172.")) return false;
  const auto second = std::atoi(ip.c_str() + 4);
  return second >= 16 && second <= 31;
}

// Interfaces that container engines and hypervisors create for guests on this host.
bool is_for_guests(std::string_view name) {
  constexpr std::array kNames{"docker", "br-",   "veth",    "virbr", "vnet",   "cni", "podman",
                              "lxcbr",  "lxdbr", "flannel", "cali",  "cilium", "kube"};
  return std::any_of(kNames.begin(), kNames.end(),
                     [name](const char* start) { return name.starts_with(start); });
}

bool contains(const Interface::Subnet& subnet, const std::string& ip) {
  in_addr own{}, other{};
  if (::inet_pton(AF_INET, subnet.ip.c_str(), &own) != 1 || ::inet_pton(AF_INET, ip.c_str(), &other) != 1)
    return false;
  const auto mask = subnet.bits == 0 ? 0 : ~std::uint32_t{0} << (32 - subnet.bits);
  return ((ntohl(own.s_addr) ^ ntohl(other.s_addr)) & mask) == 0;
}

template <class Address>
unsigned bits_of(const Address& mask) {
  std::array<unsigned char, sizeof(Address)> bytes{};
  std::memcpy(bytes.data(), &mask, sizeof mask);
  unsigned bits = 0;
  for (const auto byte : bytes) bits += static_cast<unsigned>(std::popcount(byte));
  return bits;
}

std::optional<Interface::Subnet> subnet_of(const ifaddrs& entry) {
  char text[INET6_ADDRSTRLEN] = "";
  if (entry.ifa_addr->sa_family == AF_INET) {
    ::inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in*>(entry.ifa_addr)->sin_addr, text, sizeof text);
    const auto* mask = reinterpret_cast<const sockaddr_in*>(entry.ifa_netmask);
    return Interface::Subnet{text, mask == nullptr ? 32 : bits_of(mask->sin_addr)};
  }
  if (entry.ifa_addr->sa_family != AF_INET6) return std::nullopt;
  const auto& address = reinterpret_cast<const sockaddr_in6*>(entry.ifa_addr)->sin6_addr;
  if (IN6_IS_ADDR_LINKLOCAL(&address)) return std::nullopt;
  ::inet_ntop(AF_INET6, &address, text, sizeof text);
  const auto* mask = reinterpret_cast<const sockaddr_in6*>(entry.ifa_netmask);
  return Interface::Subnet{text, mask == nullptr ? 128 : bits_of(mask->sin6_addr)};
}

std::string read_all(const std::string& path) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

Reach reach_of(const Interface& interface, const Interface::Subnet& address, const Routes& routes) {
  const auto& route = is_v6(address.ip) ? routes.v6 : routes.v4;
  if (route && route->interface == interface.name) return Reach::all;
  if (is_loopback(address.ip)) return Reach::host;
  return is_for_guests(interface.name) || interface.point_to_point || !interface.running ? Reach::some
                                                                                         : Reach::link;
}

// Order of preference among the addresses of one interface: first the one in the gateway's subnet, then
// private ones.
int rank_of(const Interface::Subnet& address, const Routes& routes) {
  if (is_v6(address.ip)) return 0;
  if (routes.v4 && contains(address, routes.v4->gateway)) return 3;
  return is_private(address.ip) ? 2 : 1;
}

}  // namespace

bool is_wildcard(std::string_view ip) { return ip == "0.0.0.0" || ip == "::"; }

std::vector<Interface> interfaces() {
  std::vector<Interface> all;
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return all;
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> owned(list, &::freeifaddrs);
  for (const auto* entry = list; entry != nullptr; entry = entry->ifa_next) {
    if (entry->ifa_addr == nullptr || (entry->ifa_flags & IFF_UP) == 0) continue;
    // The address of the DNS server for tasks is the same on every node, and none of the node's own.
    if (std::string_view(entry->ifa_name) == "lo:nomad") continue;
    auto subnet = subnet_of(*entry);
    if (!subnet) continue;
    // An alias ("eth0:1") is another address of the same interface.
    const auto name = std::string(entry->ifa_name).substr(0, std::string_view(entry->ifa_name).find(':'));
    auto found = std::find_if(all.begin(), all.end(), [&](const Interface& i) { return i.name == name; });
    if (found == all.end())
      found = all.insert(all.end(), {.name = name,
                                     .addresses = {},
                                     .loopback = (entry->ifa_flags & IFF_LOOPBACK) != 0,
                                     .running = (entry->ifa_flags & IFF_RUNNING) != 0,
                                     .point_to_point = (entry->ifa_flags & IFF_POINTOPOINT) != 0});
    found->addresses.push_back(std::move(*subnet));
  }
  return all;
}

Routes routes(const std::string& root) {
  return {.v4 = default_route(read_all(root + "/proc/net/route")),
          .v6 = default_route_v6(read_all(root + "/proc/net/ipv6_route"))};
}

std::optional<OwnAddress> best_address(const std::vector<Interface>& interfaces, const Routes& routes,
                                       bool v6) {
  std::optional<OwnAddress> best;
  std::pair<Reach, int> best_rank;
  for (const auto& interface : interfaces)
    for (const auto& address : interface.addresses) {
      if (is_v6(address.ip) && !v6) continue;
      const std::pair rank(reach_of(interface, address, routes), rank_of(address, routes));
      if (best && rank <= best_rank) continue;
      best = {address.ip, interface.name, rank.first};
      best_rank = rank;
    }
  return best;
}

OwnAddress reachable(const std::string& bound) {
  if (!is_wildcard(bound)) return {bound, "", Reach::all};
  auto best = best_address(interfaces(), routes(), bound == "::");
  if (best && best->reach != Reach::host) return *best;
  return {"127.0.0.1", "lo", Reach::host};
}

bool is_own_address(const std::string& ip) {
  const auto all = interfaces();
  return std::any_of(all.begin(), all.end(), [&](const Interface& interface) {
    return std::any_of(interface.addresses.begin(), interface.addresses.end(),
                       [&](const auto& address) { return address.ip == ip; });
  });
}

bool replaces(const OwnAddress& found, const OwnAddress& known) {
  if (found.reach == Reach::host || found == known) return false;
  return found.reach > known.reach || !is_own_address(known.ip);
}

}  // namespace net::uv
