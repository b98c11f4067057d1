// SPDX-License-Identifier: MPL-2.0
// Makes the drivers `docker`, `podman` and `oci` as the configuration and the machine allow.
#pragma once

#include <memory>
#include <vector>

#include "agent/client/driver.h"
#include "agent/client/drivers/oci/hub.h"
#include "agent/config/drivers/drivers.h"

namespace agent::client {

std::vector<std::unique_ptr<Driver>> container_drivers(oci::Hub& hub, const config::DriverSettings& settings,
                                                       const core::Logger& log);

}  // namespace agent::client
