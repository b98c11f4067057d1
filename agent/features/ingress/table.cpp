// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to the agent.
#include "agent/feature.h"

namespace agent {

extern const Feature kIngressFeature{
    .name = "ingress",
};

}  // namespace agent
