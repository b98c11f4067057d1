// SPDX-License-Identifier: MPL-2.0
// Blocking requests to servers on the internet, with bodies of any size: through the environment's proxy, and
// limited by silence instead of by time.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "net/http/client/client.h"

namespace net::http {

using BodySink = std::function<core::Status(const Response& head, core::ByteView piece)>;
// The body of a 2xx response goes to `sink`, whose error ends the transfer; any other is in the result.
// Errc::rejected: the proxy gave no connection. Errc::timeout: nothing has moved for a minute.
core::Result<Response> transfer(const Url& url, Outgoing request, const BodySink& sink);

}  // namespace net::http
