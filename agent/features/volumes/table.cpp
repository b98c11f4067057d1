// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to agent.
#include "agent/feature.h"

namespace agent {

extern const client::FeatureTable kVolumesClientTable;

extern const Feature kVolumesFeature{
    .name = "volumes",
    .client = &kVolumesClientTable,
};

}  // namespace agent
