// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to the agent.
#include "agent/feature.h"

namespace agent {

extern const Feature kVolumesFeature{
    .name = "volumes",
};

}  // namespace agent
