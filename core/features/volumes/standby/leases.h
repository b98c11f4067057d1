// SPDX-License-Identifier: MPL-2.0
// Where the tasks of a volume with a standby need a lease, and whose loss would then stop them.
#pragma once

#include "core/features/volumes/model/standby.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Waives the lease if no failover can begin without the primary's machine, and ends the waiver otherwise.
// Also sets VolumeStandby::depends_on_standby.
void settle_lease(model::VolumeStandby& standby, const Setting& s);

// True if the node has just handed volumes over for a shutdown, and the servers go with it. As their standby
// it would give their tasks a lease that nothing renews.
bool leaves_with_servers(const NodeId& node, const Setting& s);

// For FeatureTable: a warning if the loss of a standby's machine would stop the job.
void warn_of_dependence(const model::Job& job, const Setting& s, Answer& answer);

// For FeatureTable: a warning for each standby on the node that would have taken over by itself.
void warn_of_ineligible_standby(const NodeId& node, const model::StateView& view, Answer& answer);

}  // namespace core::server
