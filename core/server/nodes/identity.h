// SPDX-License-Identifier: MPL-2.0
// Decides whether a machine may speak for a node.
#pragma once

#include "core/server/commands/commands.h"

namespace core::server {

// Whether the server has to call the node's holder, and set Witnessed::holder, before it submits this.
bool must_ask_holder(const RegisterNode& command, const model::StateView& view);
// Refuses a registration by the wrong machine. Puts a node that names no pool into the pool of its ticket.
// Returns NodeRegistered::by. `stored` is null for a new node.
Result<std::optional<model::CertifiedMember>> check_registration(RegisterNode& command,
                                                                 const model::Node* stored, const Setting& s);
// The same for a heartbeat. Returns the event that binds the node to its member, if that is still to do.
Result<std::optional<model::MemberBound>> check_heartbeat(const UpdateNodeStatus& command,
                                                          const model::Node& node, const Setting& s);

// For `doctor`: one sentence for each node whose duplicate may still be trying to register.
std::vector<std::string> recent_duplicates(const model::StateView& view, WallTime now);

}  // namespace core::server
