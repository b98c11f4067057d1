// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to core.
#include "core/base/feature.h"

namespace core {

extern const Feature kAlertsFeature{
    .name = "alerts",
};

}  // namespace core
