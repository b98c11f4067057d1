// SPDX-License-Identifier: MPL-2.0
#include "net/uv/address.h"

#include <cstring>

#include "net/uv/error.h"
#include "net/uv/native.h"

namespace net::uv {
namespace {

core::Error bad(std::string_view text) {
  return {core::Errc::invalid, "bad address \"" + std::string(text) + "\""};
}

}  // namespace

std::string to_string(const Address& address) { return join_host_port(address.ip, address.port); }

bool is_ip(std::string_view text) { return to_sockaddr({std::string(text), 0}).ok(); }

core::Result<Address> parse_address(std::string_view text) {
  // parse_host_port() returns 0 both for "no port" and for an explicit port 0, so check that the text has a
  // port.
  if (text.rfind(':') == std::string_view::npos || text.ends_with(']')) return bad(text);
  TRY(auto parsed, parse_host_port(text, 0));
  if (!is_ip(parsed.host)) return bad(text);
  if (!text.starts_with('[') && parsed.host.size() == text.size()) return bad(text);
  return Address{std::move(parsed.host), parsed.port};
}

core::Result<sockaddr_storage> to_sockaddr(const Address& address) {
  sockaddr_storage out{};
  if (uv_ip4_addr(address.ip.c_str(), address.port, reinterpret_cast<sockaddr_in*>(&out)) == 0) return out;
  out = {};
  if (uv_ip6_addr(address.ip.c_str(), address.port, reinterpret_cast<sockaddr_in6*>(&out)) == 0) return out;
  return bad(address.ip);
}

Address from_sockaddr(const sockaddr* address) {
  char ip[INET6_ADDRSTRLEN] = "";
  if (address->sa_family == AF_INET6) {
    const auto* v6 = reinterpret_cast<const sockaddr_in6*>(address);
    uv_ip6_name(v6, ip, sizeof ip);
    // A socket that serves both families reports IPv4 peers as ::ffff:1.2.3.4: return the plain IPv4 address.
    if (IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr) != 0) return {std::strrchr(ip, ':') + 1, ntohs(v6->sin6_port)};
    return {ip, ntohs(v6->sin6_port)};
  }
  ASSERT(address->sa_family == AF_INET);
  const auto* v4 = reinterpret_cast<const sockaddr_in*>(address);
  uv_ip4_name(v4, ip, sizeof ip);
  return {ip, ntohs(v4->sin_port)};
}

}  // namespace net::uv
