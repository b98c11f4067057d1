// SPDX-License-Identifier: MPL-2.0
// Tells apart machines that have the same node id and secret, such as a VM and its clone. An instance is one
// data directory during one boot of one machine: it stays the same when the agent restarts or the address
// changes. The instance that registered last holds the node.
#pragma once

#include <string>
#include <string_view>

#include "core/model/node/node.h"

namespace core::model {

inline constexpr const char* kInstanceAttribute = "unique.nomad.instance";
// The key of the detail, with an IP address, that marks the node event about a refused duplicate.
inline constexpr const char* kDuplicateDetail = "duplicate";

// Empty for agents before kLevel4.
std::string instance_of(const Node& node);

// Whether this registration would take the node from another instance that may be alive.
bool contests(const Node& claimant, const Node& stored);
// Errc::conflict if it contests a node whose holder has registered just now, and so cannot be asked yet.
Status check_holder_settled(const Node& claimant, const Node& stored, WallTime now);
// Errc::in_use if another instance holds the node. An empty instance is never refused.
Status check_instance(const Node& stored, std::string_view instance);
// Errc::in_use, which no other refusal of a node's request has.
Error duplicate_of(const Node& stored);

}  // namespace core::model
