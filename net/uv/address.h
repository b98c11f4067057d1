// SPDX-License-Identifier: MPL-2.0
// A peer's address: a numeric IP address and a port. Only net/uv/addresses/resolver.h turns names into
// addresses.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/base/text/url.h"

namespace net::uv {

struct Address {
  std::string ip;  // "127.0.0.1", "::1"; never a name
  std::uint16_t port = 0;

  friend auto operator<=>(const Address&, const Address&) = default;
};

// "127.0.0.1:4646", "[::1]:4646".
std::string to_string(const Address& address);
// The inverse. Errc::invalid for names, missing or impossible ports.
core::Result<Address> parse_address(std::string_view text);
// Whether `text` is a numeric IPv4 or IPv6 address.
bool is_ip(std::string_view text);

using core::HostPort;
using core::join_host_port;
using core::parse_host_port;

}  // namespace net::uv
