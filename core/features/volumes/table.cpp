// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to core.
#include "core/base/feature.h"

namespace core {

extern const Feature kVolumesFeature{
    .name = "volumes",
};

}  // namespace core
