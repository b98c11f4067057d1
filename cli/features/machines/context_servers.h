// SPDX-License-Identifier: MPL-2.0
// Keeps the context that a command uses up to date with its cluster.
#pragma once

#include <string>
#include <vector>

#include "cli/call.h"
#include "core/features/machines/membership/enrollment.h"
#include "core/features/machines/model/ca_rotation.h"

namespace cli::enroll {

// Stores the servers' addresses in the command's context, if that context connects directly to a member. A
// failure only prints a warning.
void remember_servers(const Call& call, const std::vector<core::server::ClusterMember>& members);
// Gives the context the CA certificates of the rotation's phase, and keeps its others. False if the command
// uses no context, or one that has neither CA: a restored state may have a rotation that is long over.
core::Result<bool> remember_authority(const Call& call, const core::model::CaRotation& rotation);

}  // namespace cli::enroll
