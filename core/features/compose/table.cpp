// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to core.
#include "core/base/feature.h"

namespace core {

extern const health::FeatureTable kComposeHealth;
namespace server {
extern const FeatureTable kComposeTable;
}
extern const sched::FeatureTable kComposeSched;

extern const Feature kComposeFeature{
    .name = "compose",
    .sched = &kComposeSched,
    .health = &kComposeHealth,
    .server = &server::kComposeTable,
};

}  // namespace core
