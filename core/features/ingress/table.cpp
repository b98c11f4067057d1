// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kIngressTable;
}
extern const sched::FeatureTable kIngressSched;
extern const health::FeatureTable kIngressHealth;
extern const leader::FeatureTable kIngressLeader;
namespace server {
extern const FeatureTable kIngressTable;
}
namespace procedures {
extern const FeatureTable kIngressTable;
}

extern const Feature kIngressFeature{
    .name = "ingress",
    .model = &model::kIngressTable,
    .sched = &kIngressSched,
    .health = &kIngressHealth,
    .leader = &kIngressLeader,
    .server = &server::kIngressTable,
    .procedures = &procedures::kIngressTable,
};

}  // namespace core
