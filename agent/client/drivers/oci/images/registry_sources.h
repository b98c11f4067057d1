// SPDX-License-Identifier: MPL-2.0
// Where an image is asked for, and with which logins and certificates. Blocking.
#pragma once

#include "agent/client/drivers/docker/images/logins.h"
#include "agent/client/drivers/oci/images/order.h"

namespace agent::client::images {

// In the order of trying. As in Docker, mirrors are those of Docker Hub and get no login, and a registry on
// loopback needs no TLS. The error names a certificate without a key, or the reverse.
core::Result<std::vector<Source>> registry_sources(const std::string& registry, const docker::Login& login,
                                                   const config::DockerSettings& settings);

}  // namespace agent::client::images
