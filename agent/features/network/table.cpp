// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kNetworkHttpTable;
}
namespace server {
extern const FeatureTable kNetworkServerTable;
}
extern const client::FeatureTable kNetworkClientTable;

extern const Feature kNetworkFeature{
    .name = "network",
    .http = &http::kNetworkHttpTable,
    .server = &server::kNetworkServerTable,
    .client = &kNetworkClientTable,
};

}  // namespace agent
