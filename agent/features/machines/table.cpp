// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to the agent.
#include "agent/feature.h"

namespace agent {

extern const Feature kMachinesFeature{
    .name = "machines",
};

}  // namespace agent
