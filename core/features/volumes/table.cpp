// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kVolumesTable;
}
extern const health::FeatureTable kVolumesHealth;
extern const leader::FeatureTable kVolumesLeader;
namespace server {
extern const FeatureTable kVolumesTable;
}
namespace procedures {
extern const FeatureTable kVolumesTable;
}
extern const client::FeatureTable kVolumesClientTable;

extern const Feature kVolumesFeature{
    .name = "volumes",
    .model = &model::kVolumesTable,
    .health = &kVolumesHealth,
    .leader = &kVolumesLeader,
    .server = &server::kVolumesTable,
    .procedures = &procedures::kVolumesTable,
    .client = &kVolumesClientTable,
};

}  // namespace core
