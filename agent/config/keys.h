// SPDX-License-Identifier: MPL-2.0
// The keys with which this agent proves its identity on RPC connections, from the configuration.
#pragma once

#include <memory>
#include <optional>

#include "agent/config/config.h"
#include "net/secure/credentials.h"

namespace agent::config {

// nullopt: this agent has no key. Errc::invalid: a key is malformed, and validate() was not called before.
template <class T>
using MaybeKeyed = core::Result<std::optional<T>>;

// The server's `rpc_key`, else the gossip keys.
MaybeKeyed<net::secure::Keyring> rpc_keys(const Config& config,
                                          const std::optional<net::secure::Keyring>& gossip);
// From the client's `rpc_key`.
MaybeKeyed<net::secure::Credentials> client_credentials(const Config& config);

}  // namespace agent::config
