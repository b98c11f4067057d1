// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kNetworkTable;
}
extern const sched::FeatureTable kNetworkSched;
extern const health::FeatureTable kNetworkHealth;
namespace server {
extern const FeatureTable kNetworkTable;
}
extern const client::FeatureTable kNetworkClientTable;

extern const Feature kNetworkFeature{
    .name = "network",
    .model = &model::kNetworkTable,
    .sched = &kNetworkSched,
    .health = &kNetworkHealth,
    .server = &server::kNetworkTable,
    .client = &kNetworkClientTable,
};

}  // namespace core
