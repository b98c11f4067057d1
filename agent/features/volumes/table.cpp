// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kVolumesHttpTable;
}
namespace server {
extern const FeatureTable kVolumesServerTable;
}
extern const client::FeatureTable kVolumesClientTable;

extern const Feature kVolumesFeature{
    .name = "volumes",
    .http = &http::kVolumesHttpTable,
    .server = &server::kVolumesServerTable,
    .client = &kVolumesClientTable,
};

}  // namespace agent
