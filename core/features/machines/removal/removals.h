// SPDX-License-Identifier: MPL-2.0
// The steps of the stored removals of machines. Each follows from the state and from Raft's configuration.
#pragma once

#include "core/features/machines/removal/steps.h"
#include "core/server/duties/turn.h"

namespace core::server {

NextStep next_in_removal(Turn& turn);

// Errc::denied for a server that must not be added to the Raft configuration: one that is being removed asks
// to be added again until all servers refuse its certificate.
Status check_not_removed(const model::StateView& view, const ServerId& server);

}  // namespace core::server
