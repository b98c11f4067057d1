// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to core.
#include "core/base/feature.h"

namespace core {

extern const client::FeatureTable kNetworkClientTable;

extern const Feature kNetworkFeature{
    .name = "network",
    .client = &kNetworkClientTable,
};

}  // namespace core
