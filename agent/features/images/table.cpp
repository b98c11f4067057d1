// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to the agent.
#include "agent/feature.h"

namespace agent {

namespace http {
extern const FeatureTable kImagesHttpTable;
}
namespace server {
extern const FeatureTable kImagesServerTable;
}
extern const client::FeatureTable kImagesClientTable;

extern const Feature kImagesFeature{
    .name = "images",
    .http = &http::kImagesHttpTable,
    .server = &server::kImagesServerTable,
    .client = &kImagesClientTable,
};

}  // namespace agent
