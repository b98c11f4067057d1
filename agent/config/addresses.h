// SPDX-License-Identifier: MPL-2.0
// Brings the addresses in a configuration into their final form: renders templates, and adds the port to
// advertised addresses. An invalid address is refused with the name of its setting.
#pragma once

#include <functional>

#include "agent/addresses/host.h"
#include "agent/config/config.h"

namespace agent::config {

// Handles bind_addr, addresses, advertise and client.network_interface. Calls `host` only if there is
// a template.
core::Status resolve_addresses(Config& config, const std::function<addresses::Host()>& host);

// Checks the addresses of servers to join: hosts with or without a port.
core::Status check_joined(const Config& config);

// The warning about what strangers can do if they reach the HTTP port; nullopt: only this host can, ACLs
// are enabled, or clients need a certificate.
std::optional<std::string> open_http(const Config& config);

}  // namespace agent::config
