// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to the agent.
#include "agent/feature.h"

namespace agent {

extern const Feature kImagesFeature{
    .name = "images",
};

}  // namespace agent
