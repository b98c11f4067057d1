// SPDX-License-Identifier: MPL-2.0
// Sends a request through the proxy that the environment names, by curl's conventions: https_proxy or
// HTTPS_PROXY, http_proxy, and no_proxy or NO_PROXY (names, domains and addresses, or "*").
#pragma once

#include <functional>
#include <string>

#include "net/http/client/client.h"

namespace net::http {

// Returns the value of an environment variable, or null.
using Environment = std::function<const char*(const char* name)>;

// Changes `request`, which is meant for `url`, and returns the server to send it to. Without a proxy that is
// the URL's own. Errc::invalid: the variable is no URL of an HTTP proxy.
core::Result<uv::HostPort> route_by_proxy(uv::Loop& loop, const Url& url, Outgoing& request,
                                          const Environment& environment);
// Like fetch(), through the proxy that this process's environment names.
core::Result<Response> fetch_by_proxy(const Url& url, Outgoing request);

}  // namespace net::http
