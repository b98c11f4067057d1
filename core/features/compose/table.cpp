// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kComposeTable;
}
extern const health::FeatureTable kComposeHealth;
namespace server {
extern const FeatureTable kComposeTable;
}
extern const sched::FeatureTable kComposeSched;
namespace procedures {
extern const FeatureTable kComposeTable;
}

extern const Feature kComposeFeature{
    .name = "compose",
    .model = &model::kComposeTable,
    .sched = &kComposeSched,
    .health = &kComposeHealth,
    .server = &server::kComposeTable,
    .procedures = &procedures::kComposeTable,
};

}  // namespace core
