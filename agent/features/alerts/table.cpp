// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kAlertsHttpTable;
}
namespace server {
extern const FeatureTable kAlertsServerTable;
}
namespace config {
extern const FeatureTable kAlertsAgentTable;
}

extern const Feature kAlertsFeature{
    .name = "alerts",
    .http = &http::kAlertsHttpTable,
    .server = &server::kAlertsServerTable,
    .agent = &config::kAlertsAgentTable,
};

}  // namespace agent
