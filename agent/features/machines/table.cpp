// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kMachinesHttpTable;
}
namespace server {
extern const FeatureTable kMachinesServerTable;
}
extern const agent::FeatureTable kMachinesAgentTable;

extern const Feature kMachinesFeature{
    .name = "machines",
    .http = &http::kMachinesHttpTable,
    .server = &server::kMachinesServerTable,
    .agent = &kMachinesAgentTable,
};

}  // namespace agent
