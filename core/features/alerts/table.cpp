// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to core.
#include "core/base/feature.h"

namespace core {

namespace model {
extern const FeatureTable kAlertsTable;
}
namespace server {
extern const FeatureTable kAlertsTable;
}
namespace history {
extern const FeatureTable kAlertsTable;
}

extern const Feature kAlertsFeature{
    .name = "alerts",
    .model = &model::kAlertsTable,
    .server = &server::kAlertsTable,
    .history = &history::kAlertsTable,
};

}  // namespace core
