// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to core.
#include "core/base/feature.h"

namespace core {

extern const Feature kImagesFeature{
    .name = "images",
};

}  // namespace core
