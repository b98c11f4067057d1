// SPDX-License-Identifier: MPL-2.0
// Blocking requests to servers on the internet, with bodies of any size: through the environment's proxy, and
// limited by silence instead of by time.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "net/http/client/client.h"

namespace net::http {

// An http or https URL in its parts.
struct Location {
  Url url;             // without a base path
  std::string host;    // as the Host header has it
  std::string target;  // path and query, with bytes that a request line cannot have encoded
  std::string login;   // "user:password", decoded; empty: none
};
// The error does not quote the URL, which may hold keys.
core::Result<Location> parse_location(std::string_view text);
// Resolves a Location header relative to `from`.
core::Result<Location> follow(const Location& from, std::string_view reference);

// A request for that place, without TLS settings.
Outgoing request_for(const Location& where, Method method);

using BodySink = std::function<core::Status(const Response& head, core::ByteView piece)>;
// The body of a 2xx response goes to `sink`, whose error ends the transfer; any other is in the result. This
// host is never reached through a proxy. Errc::timeout: nothing has moved for a minute.
core::Result<Response> transfer(const Url& url, Outgoing request, const BodySink& sink);

}  // namespace net::http
