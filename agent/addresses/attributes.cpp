// SPDX-License-Identifier: MPL-2.0
// The attributes of an address, and arithmetic with addresses.
#include <functional>

#include "agent/addresses/choose.h"
#include "core/base/text/integer.h"

namespace agent::addresses {
namespace {

using core::Errc;
using core::Error;
using core::Result;

std::string digits(Bits value, unsigned base, std::size_t least = 1) {
  std::string out;
  for (; value != 0 || out.size() < least; value /= base)
    out.insert(out.begin(), "0123456789abcdef"[static_cast<std::size_t>(value % base)]);
  return out;
}

std::string flags_text(const Flags& flags) {
  std::string out;
  const auto add = [&](bool set, const char* name) {
    if (set) out += (out.empty() ? "" : "|") + std::string(name);
  };
  add(flags.up, "up");
  add(flags.broadcast, "broadcast");
  add(flags.loopback, "loopback");
  add(flags.point_to_point, "pointtopoint");
  add(flags.multicast, "multicast");
  return out;
}

// The first and the last address that a host can have. Networks of one or two addresses have no others.
Bits first_usable(const Network& n) { return n.first() + (n.ipv4() && n.width - n.prefix > 1 ? 1 : 0); }
Bits last_usable(const Network& n) { return n.last() - (n.ipv4() && n.width - n.prefix > 1 ? 1 : 0); }

Result<Network> calculated(std::string_view operation, std::string_view value, Network network) {
  const bool is_signed = value.starts_with('+') || value.starts_with('-');
  const auto number = core::parse_integer<std::int64_t>(value.starts_with('+') ? value.substr(1) : value);
  if (!number) return core::invalid(core::quoted(value) + " is not a number");
  if (operation == "mask") {
    if (*number < 0 || *number > network.width)
      return core::invalid("invalid mask: this address cannot have a prefix of " + std::string(value) +
                           " bits");
    const auto own = network.prefix;
    network.prefix = static_cast<int>(*number);
    network.address = network.first();
    network.prefix = std::min(network.prefix, own);
    return network;
  }
  if (operation != "address" && operation != "network")
    return core::invalid("unsupported math operation " + core::quoted(operation));
  if (!is_signed)
    return core::invalid("a sign (+ or -) is required for operation " + core::quoted(operation));
  const auto step = static_cast<Bits>(*number);  // wraps around, as addresses do
  if (operation == "address")
    network.address = (network.address + step) & network.all();
  else
    network.address = network.first() | (step & ~network.mask() & network.all());
  return network;
}

}  // namespace

Result<std::string> attribute(std::string_view name, const HostAddress& address) {
  const auto& n = address.network;
  const auto ip = [&](Bits bits) { return format_address(bits, n.width); };
  const auto is = [&](std::string_view known) {
    return name.size() == known.size() && std::equal(name.begin(), name.end(), known.begin(),
                                                     [](char a, char b) { return (a | 0x20) == (b | 0x20); });
  };
  if (is("name")) return address.interface;
  if (is("flags")) return flags_text(address.flags);
  if (is("address") || is("host")) return ip(n.address);
  if (is("network")) return ip(n.first());
  if (is("netmask")) return ip(n.mask());
  if (is("broadcast") && n.ipv4()) return ip(n.last());
  if (is("first_usable")) return ip(first_usable(n));
  if (is("last_usable")) return ip(last_usable(n));
  if (is("mask_bits")) return std::to_string(n.prefix);
  if (is("size") && n.prefix > 0) return digits(Bits{1} << (n.width - n.prefix), 10);
  if (is("string")) return format_network(n);
  if (is("type")) return std::string(n.ipv4() ? "IPv4" : "IPv6");
  if (is("hex")) return digits(n.address, 16, static_cast<std::size_t>(n.width / 4));
  if (is("binary")) return digits(n.address, 2, static_cast<std::size_t>(n.width));
  if (is(n.ipv4() ? "uint32" : "uint128")) return digits(n.address, 10);
  return core::invalid("unsupported attribute name " + core::quoted(name));
}

Result<std::string> join(std::string_view name, std::string_view separator, const List& list) {
  std::string out;
  for (const auto& address : list) {
    TRY(const auto text, attribute(name, address));
    if (&address != &list.front()) out += separator;
    out += text;
  }
  return out;
}

Result<List> math(std::string_view operation, std::string_view value, const List& list) {
  auto out = list;
  for (auto& address : out) {
    TRY(address.network, calculated(operation, value, address.network));
  }
  return out;
}

}  // namespace agent::addresses
