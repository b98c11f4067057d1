// SPDX-License-Identifier: MPL-2.0
// Sends a request through the proxy that the environment names, by the rules of Go's net/http, which Docker
// and Nomad use.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "net/http/client/client.h"

namespace net::http {

// Returns the value of an environment variable, or null.
using Environment = std::function<const char*(const char* name)>;

struct ProxySettings {
  std::string http, https;
  // Of NO_PROXY, in lower case: "*", networks ("10.0.0.0/8"), and addresses or names with an optional port. A
  // name includes its subdomains; with a leading dot it means only those.
  std::vector<std::string> exempt;

  // Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY; for each that is empty, its name in lower case.
  static ProxySettings of(const Environment& environment);
  // The value of the variable that applies. Empty: the request goes directly, as always to this host.
  std::string proxy_for(const Url& url) const;
};

// Changes `request`, which is meant for `url`, and returns the server to send it to. Without a proxy that is
// the URL's own. Errc::invalid: the variable is no URL of an HTTP proxy. If the proxy gives no tunnel, the
// request fails with Errc::rejected.
core::Result<uv::HostPort> route_by_proxy(uv::Loop& loop, const Url& url, Outgoing& request,
                                          const Environment& environment);
// Like fetch(), through the proxy that this process's environment names.
core::Result<Response> fetch_by_proxy(const Url& url, Outgoing request);

}  // namespace net::http
