// SPDX-License-Identifier: MPL-2.0
// Resets the silent connections of a proxy through the kernel's sock_diag, as `ss -K` does.
#pragma once

#include "core/features/ingress/client/proxy_care.h"

namespace agent::client {

// Blocks. Needs CAP_NET_ADMIN, and a kernel with CONFIG_INET_DIAG_DESTROY.
core::Status close_silent_connections(const core::client::ProxyListener& proxy, core::WallTime now);

}  // namespace agent::client
