// SPDX-License-Identifier: MPL-2.0
// What the feature `ingress` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kIngressHttpTable;
}
namespace server {
extern const FeatureTable kIngressServerTable;
}
extern const client::FeatureTable kIngressClientTable;

extern const Feature kIngressFeature{
    .name = "ingress",
    .http = &http::kIngressHttpTable,
    .server = &server::kIngressServerTable,
    .client = &kIngressClientTable,
};

}  // namespace agent
