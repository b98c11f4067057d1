// SPDX-License-Identifier: MPL-2.0
#include "agent/addresses/network.h"

#include <arpa/inet.h>

#include <array>

#include "core/base/text/integer.h"

namespace agent::addresses {
namespace {

using Octets = std::array<unsigned char, 16>;

}  // namespace

Bits Network::all() const { return ipv4() ? Bits{0xffffffff} : ~Bits{0}; }

Bits Network::mask() const { return prefix == 0 ? 0 : (all() << (width - prefix)) & all(); }

bool Network::holds(const Network& other) const {
  return other.width == width && other.prefix >= prefix && (other.address & mask()) == first();
}

std::optional<Network> parse_network(std::string_view text) {
  const auto slash = text.find('/');
  const std::string ip(text.substr(0, slash));
  Octets octets{};
  const bool v4 = ::inet_pton(AF_INET, ip.c_str(), octets.data()) == 1;
  if (!v4 && ::inet_pton(AF_INET6, ip.c_str(), octets.data()) != 1) return std::nullopt;
  Network out;
  out.width = out.prefix = v4 ? 32 : 128;
  for (int i = 0; i < out.width / 8; ++i)
    out.address = out.address << 8 | octets[static_cast<std::size_t>(i)];
  if (slash == text.npos) return out;
  const auto prefix = core::parse_integer<int>(text.substr(slash + 1));
  if (!prefix || *prefix < 0 || *prefix > out.width) return std::nullopt;
  out.prefix = *prefix;
  return out;
}

std::string format_address(Bits address, int width) {
  Octets octets{};
  for (int i = width / 8 - 1; i >= 0; --i, address >>= 8)
    octets[static_cast<std::size_t>(i)] = static_cast<unsigned char>(address & 0xff);
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(width == 32 ? AF_INET : AF_INET6, octets.data(), text.data(), text.size());
  return text.data();
}

std::string format_network(const Network& network) {
  const auto address = format_address(network.address, network.width);
  return network.prefix == network.width ? address : address + "/" + std::to_string(network.prefix);
}

}  // namespace agent::addresses
