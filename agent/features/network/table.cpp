// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to agent.
#include "agent/feature.h"

namespace agent {

extern const client::FeatureTable kNetworkClientTable;

extern const Feature kNetworkFeature{
    .name = "network",
    .client = &kNetworkClientTable,
};

}  // namespace agent
