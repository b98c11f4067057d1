// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to core.
#include "core/base/feature.h"

namespace core {

extern const sched::FeatureTable kIngressSched;
extern const health::FeatureTable kIngressHealth;
extern const leader::FeatureTable kIngressLeader;

extern const Feature kIngressFeature{
    .name = "ingress",
    .sched = &kIngressSched,
    .health = &kIngressHealth,
    .leader = &kIngressLeader,
};

}  // namespace core
