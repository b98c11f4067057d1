// SPDX-License-Identifier: MPL-2.0
// Keeps visitors from a proxy that is starting or about to end, with a table of nftables. The kernel ends
// that by itself, also if the agent does not.
#pragma once

#include "core/features/ingress/client/proxy_care.h"

namespace agent::client {

// Blocks.
core::Status close_ports(const core::client::ProxyCare::ClosePorts& request);

}  // namespace agent::client
