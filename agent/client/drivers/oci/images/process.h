// SPDX-License-Identifier: MPL-2.0
// `nomad images`: reads an PullRequest from standard input, puts the image into the store, and writes
// Reports.
#pragma once

#include <string>

#include "agent/client/drivers/docker/images/image_name.h"

namespace agent::client::images {

int images_main();

// This machine's architecture, as images name it: "amd64".
std::string architecture();
// The name in its registry: "library/nginx".
std::string repository_of(const docker::ImageName& name);
// "docker.io/library/nginx:1.25"
std::string full_name(const docker::ImageName& name);

}  // namespace agent::client::images
