// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to core.
#include "core/base/feature.h"

namespace core {

extern const health::FeatureTable kComposeHealth;
namespace server {
extern const FeatureTable kComposeTable;
}

extern const Feature kComposeFeature{
    .name = "compose",
    .health = &kComposeHealth,
    .server = &server::kComposeTable,
};

}  // namespace core
