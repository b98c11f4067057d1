// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to agent.
#include "agent/feature.h"

namespace agent {

extern const client::FeatureTable kIngressClientTable;

extern const Feature kIngressFeature{
    .name = "ingress",
    .client = &kIngressClientTable,
};

}  // namespace agent
