// SPDX-License-Identifier: MPL-2.0
// `nomad images`: reads an PullRequest from standard input, puts the image into the store, and writes
// Reports.
#pragma once

#include <string>

#include "agent/client/drivers/docker/images/image_name.h"

namespace agent::client::images {

int images_main();

using docker::architecture;

}  // namespace agent::client::images
