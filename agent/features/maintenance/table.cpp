// SPDX-License-Identifier: MPL-2.0
// What the feature `maintenance` adds to the agent.
#include "agent/client/feature_table.h"
#include "agent/feature.h"
#include "agent/features/maintenance/programs.h"

namespace agent {

namespace http {
extern const FeatureTable kMaintenanceHttpTable;
}
namespace server {
extern const FeatureTable kMaintenanceServerTable;
}
namespace maintenance {
extern const agent::FeatureTable kMaintenanceAgentTable;
}
namespace client {
extern const FeatureTable kMaintenanceClientTable{.helper = {"try-release", maintenance::try_release_main}};
}

extern const Feature kMaintenanceFeature{
    .name = "maintenance",
    .http = &http::kMaintenanceHttpTable,
    .server = &server::kMaintenanceServerTable,
    .client = &client::kMaintenanceClientTable,
    .agent = &maintenance::kMaintenanceAgentTable,
};

}  // namespace agent
