// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/host_networks.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "agent/addresses/template.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

constexpr core::Duration kLookForNetworks = std::chrono::seconds(10);

struct Prefix {
  std::array<std::uint8_t, 16> bytes{};
  int family = AF_UNSPEC;
  unsigned bits = 0;
};

core::Result<Prefix> address_bytes(const std::string& ip) {
  Prefix out;
  out.family = ip.find(':') == std::string::npos ? AF_INET : AF_INET6;
  out.bits = out.family == AF_INET ? 32 : 128;
  if (::inet_pton(out.family, ip.c_str(), out.bytes.data()) != 1)
    return core::invalid(core::quoted(ip) + " is not an address");
  return out;
}

core::Result<Prefix> parse_cidr(const std::string& text) {
  const auto slash = text.find('/');
  TRY(auto out, address_bytes(text.substr(0, slash)));
  if (slash == std::string::npos) return out;
  const auto bits = core::parse_integer<unsigned>(text.substr(slash + 1));
  if (!bits || *bits > out.bits)
    return core::invalid(core::quoted(text) + " is not a network like \"10.0.0.0/8\"");
  out.bits = *bits;
  return out;
}

bool is_inside(const std::string& ip, const Prefix& network) {
  const auto address = address_bytes(ip);
  if (!address.ok() || address->family != network.family) return false;
  const auto whole = network.bits / 8, rest = network.bits % 8;
  if (std::memcmp(address->bytes.data(), network.bytes.data(), whole) != 0) return false;
  return rest == 0 || (address->bytes[whole] ^ network.bytes[whole]) >> (8 - rest) == 0;
}

core::Result<std::string> rendered(const std::string& text) {
  return addresses::is_template(text) ? addresses::render(text, addresses::this_host())
                                      : core::Result<std::string>(text);
}

// Returns an empty string if there is no such address now.
core::Result<std::string> address_of(const config::HostNetwork& wanted,
                                     const std::vector<net::uv::Interface>& interfaces) {
  TRY(const auto interface, rendered(wanted.interface));
  TRY(const auto cidr, rendered(wanted.cidr));
  if (interface.empty() && cidr.empty())
    return core::invalid("the host_network block needs cidr or interface");
  Prefix network;
  if (!cidr.empty()) {
    TRY(network, parse_cidr(cidr));
  }
  for (const auto& one : interfaces) {
    if (!interface.empty() && one.name != interface) continue;
    for (const auto& address : one.addresses)
      if (cidr.empty() || is_inside(address.ip, network)) return address.ip;
  }
  return std::string();
}

}  // namespace

core::model::HostNetworks find_host_networks(const std::vector<config::HostNetwork>& wanted,
                                             const std::vector<net::uv::Interface>& interfaces,
                                             std::vector<std::string>& troubles) {
  core::model::HostNetworks out;
  for (const auto& network : wanted) {
    const auto ip = address_of(network, interfaces);
    if (!ip.ok())
      troubles.push_back("host_network " + core::quoted(network.name) + ": " + ip.error().detail);
    else if (!ip->empty())
      out.emplace(network.name, *ip);
  }
  return out;
}

HostNetworkWatch::HostNetworkWatch(net::uv::Loop& loop, std::vector<config::HostNetwork> wanted,
                                   std::function<void(const core::model::HostNetworks&)> changed)
    : loop_(loop),
      wanted_(std::move(wanted)),
      changed_(std::move(changed)),
      timer_(loop, [this] { look(); }) {
  look();
}

void HostNetworkWatch::look() {
  timer_.arm(loop_.now() + kLookForNetworks);
  std::vector<std::string> troubles;  // ignored here; they were reported at the start
  auto found = find_host_networks(wanted_, net::uv::interfaces(), troubles);
  if (found == now_) return;
  now_ = std::move(found);
  changed_(now_);
}

}  // namespace agent::client
