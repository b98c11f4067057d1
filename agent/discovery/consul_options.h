// SPDX-License-Identifier: MPL-2.0
// How to reach Consul, according to the configuration.
#pragma once

#include "agent/config/services.h"
#include "agent/discovery/http_service.h"

namespace agent::discovery {

// The error says what is wrong with the address or a certificate.
core::Result<HttpService::Options> consul_options(const config::Consul& config);

}  // namespace agent::discovery
