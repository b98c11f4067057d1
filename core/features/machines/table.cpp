// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to core.
#include "core/base/feature.h"

namespace core {

extern const leader::FeatureTable kMachinesLeader;

extern const Feature kMachinesFeature{
    .name = "machines",
    .leader = &kMachinesLeader,
};

}  // namespace core
