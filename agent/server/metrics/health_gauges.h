// SPDX-License-Identifier: MPL-2.0
// The leader's gauges about the health of jobs and servers, and the status of nodes.
#pragma once

#include "core/metrics/gauge_set.h"
#include "core/model/view.h"
#include "core/server/cluster/peer_api.h"

namespace agent::server {

void set_health_gauges(core::metrics::GaugeSet& gauges, const core::model::StateView& view,
                       const core::server::ClusterHealth& servers);

}  // namespace agent::server
