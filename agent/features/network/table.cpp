// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to the agent.
#include "agent/feature.h"

namespace agent {

extern const Feature kNetworkFeature{
    .name = "network",
};

}  // namespace agent
