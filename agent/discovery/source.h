// SPDX-License-Identifier: MPL-2.0
// How the rest of the agent sees discovery: a function that is asked for addresses, and answers with some,
// none, or an error. An address is only a hint that a server may be there.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/uv/done.h"

namespace agent::discovery {

using Addresses = std::vector<std::string>;  // "host:port" each
// Must not be called again before it has answered.
using Source = std::function<void(net::uv::Done<Addresses>)>;

// Whether this may be a name or an IP address. Also keeps garbage out of logs.
bool usable_host(std::string_view host);
// "host:port", for such a host.
bool usable_address(std::string_view text);

}  // namespace agent::discovery
