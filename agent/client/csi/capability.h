// SPDX-License-Identifier: MPL-2.0
// Converts capabilities and topologies between core::model and the CSI messages.
#pragma once

#include <optional>

#include "agent/client/csi/messages.h"
#include "core/model/job/resources/csi.h"

namespace agent::client::csi {

VolumeCapability capability_of(const core::model::CsiCapability& mode,
                               const std::optional<core::model::CsiMountOptions>& options);

Topology topology_of(const core::model::CsiTopology& topology);
core::model::CsiTopology topology_of(const Topology& topology);

}  // namespace agent::client::csi
