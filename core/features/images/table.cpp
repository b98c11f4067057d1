// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kImagesTable;
}
extern const health::FeatureTable kImagesHealth;
namespace server {
extern const FeatureTable kImagesTable;
}

extern const Feature kImagesFeature{
    .name = "images",
    .model = &model::kImagesTable,
    .health = &kImagesHealth,
    .server = &server::kImagesTable,
};

}  // namespace core
