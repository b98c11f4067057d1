// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to core.
#include "core/base/feature.h"

namespace core {

extern const client::FeatureTable kVolumesClientTable;

extern const Feature kVolumesFeature{
    .name = "volumes",
    .client = &kVolumesClientTable,
};

}  // namespace core
