// SPDX-License-Identifier: MPL-2.0
// What a machine is to do. It follows from the campaign and from the machine's last report, so no order is
// stored.
#pragma once

#include "core/features/maintenance/model/campaign.h"

namespace core::maintenance {

// REQUIRES: a leader has confirmed the view. An old one could repeat an order that was taken back.
Order order_for(const model::StateView& view, const std::string& machine);

// The time between two requests of a machine for its order while no procedure runs.
Duration idle_pause(std::size_t nodes);

// Whether the machine still has to fetch and try the file of this attempt.
bool needs_preparing(const Campaign& campaign, const MachineStatus& machine);

}  // namespace core::maintenance
