// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to core.
#include "core/base/feature.h"

namespace core {

extern const sched::FeatureTable kNetworkSched;
extern const health::FeatureTable kNetworkHealth;

extern const Feature kNetworkFeature{
    .name = "network",
    .sched = &kNetworkSched,
    .health = &kNetworkHealth,
};

}  // namespace core
