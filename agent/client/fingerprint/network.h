// SPDX-License-Identifier: MPL-2.0
// The network for tasks' ports, and its updates while the node runs.
#pragma once

#include <optional>

#include "agent/client/fingerprint/fingerprint.h"
#include "core/model/node/node.h"
#include "net/uv/addresses/interfaces.h"

namespace agent::client {

// The address of the configured interface, or the best of all; nothing if there is none.
std::optional<net::uv::OwnAddress> own_network(const FingerprintOptions& options);

// Updates the node with the result of fingerprint_network(). Returns true if the node changed.
bool renew_network(const FingerprintOptions& options, core::model::Node& node);

inline constexpr const char* kServiceAddressAttribute = "unique.network.service-address";

}  // namespace agent::client
