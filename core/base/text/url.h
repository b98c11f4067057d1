// SPDX-License-Identifier: MPL-2.0
// Parts of URLs: host and port, and percent-encoding.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core {

struct HostPort {
  std::string host;  // a name or an address, without brackets
  std::uint16_t port = 0;

  friend auto operator<=>(const HostPort&, const HostPort&) = default;
};
// "host:port", "[::1]:port".
std::string join_host_port(const std::string& host, std::uint16_t port);
// The inverse: "host", "host:port", "1.2.3.4:port", "[::1]:port", "::1"; without a port, `default_port` is
// used.
Result<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port);

// Encodes all but unreserved characters; '/' stays if `keep_slash`.
std::string percent_encode(std::string_view text, bool keep_slash = false);

}  // namespace core
