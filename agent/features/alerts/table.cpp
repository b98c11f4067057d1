// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to the agent.
#include "agent/feature.h"

namespace agent {

extern const Feature kAlertsFeature{
    .name = "alerts",
};

}  // namespace agent
