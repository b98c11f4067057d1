// SPDX-License-Identifier: MPL-2.0
// The URL of all outgoing HTTP.
#pragma once

#include <string>
#include <string_view>

#include "net/uv/address.h"

namespace net::http {

struct Url {
  uv::HostPort server;
  std::string base_path;  // "" or "/prefix", without a final slash; fetch() puts it before a request's target
  bool https = false;     // then requests need a `tls`
  // Only parse_location() sets these.
  std::string host = {};     // as the Host header has it
  std::string target = "/";  // path and query, with bytes that a request line cannot have encoded
  std::string login = {};    // "user:password", decoded; empty: none

  bool same_origin(const Url& other) const;
};

enum class Schemes { http, http_and_https };
// The address of an API: "http://host[:port][/prefix]" or "host:port"; Errc::unsupported for other schemes.
core::Result<Url> parse_url(std::string_view text, std::uint16_t default_port,
                            Schemes schemes = Schemes::http);
// A whole http or https URL. The result has no base path. The error does not quote the URL, which may hold
// keys.
core::Result<Url> parse_location(std::string_view text);
// Resolves a Location header relative to `from`.
core::Result<Url> follow(const Url& from, std::string_view reference);

// "localhost", or an address of the loopback network.
bool is_loopback_host(const std::string& host);

}  // namespace net::http
