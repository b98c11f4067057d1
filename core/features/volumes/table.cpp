// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to core.
#include "core/base/feature.h"

namespace core {

extern const health::FeatureTable kVolumesHealth;
extern const leader::FeatureTable kVolumesLeader;

extern const Feature kVolumesFeature{
    .name = "volumes",
    .health = &kVolumesHealth,
    .leader = &kVolumesLeader,
};

}  // namespace core
