// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to agent.
#include "agent/feature.h"

namespace agent {

extern const client::FeatureTable kImagesClientTable;

extern const Feature kImagesFeature{
    .name = "images",
    .client = &kImagesClientTable,
};

}  // namespace agent
