// SPDX-License-Identifier: MPL-2.0
// Follows an upgrade or a reboot. The leader does the work, so the command may be interrupted.
#pragma once

#include "cli/call.h"
#include "core/features/maintenance/model/campaign.h"

namespace cli::maintenance {

inline constexpr const char* kMaintenanceRoute = "/v1/cluster/maintenance";

core::Result<core::maintenance::Campaign> read_campaign(const Call& call);
// Succeeds if the procedure ends in the stage `goal`.
core::Status follow_campaign(Call& call, core::maintenance::Campaign campaign, core::maintenance::Stage goal);

}  // namespace cli::maintenance
