// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to a client.
#include "agent/features/images/client/images_role.h"

namespace agent {

extern const client::FeatureTable kImagesClientTable{
    .make_role = client::make_role<client::images::ImagesRole>,
};

}  // namespace agent
