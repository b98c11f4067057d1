// SPDX-License-Identifier: MPL-2.0
// Node attributes about the host's Consul agent, and the link to its entry in the catalog. Separate from
// fingerprint.h, because Consul may start or stop while the node runs.
#pragma once

#include <optional>

#include "agent/discovery/consul_messages.h"
#include "core/model/node/node.h"

namespace agent::client {

// Empty: Consul does not answer, and its attributes are removed. Returns true if the node changed.
bool fingerprint_consul(const std::optional<discovery::ConsulSelf>& consul, core::model::Node& node);

}  // namespace agent::client
