// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kComposeHttpTable;
}
namespace server {
extern const FeatureTable kComposeServerTable;
}

extern const Feature kComposeFeature{
    .name = "compose",
    .http = &http::kComposeHttpTable,
    .server = &server::kComposeServerTable,
};

}  // namespace agent
