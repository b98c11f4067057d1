// SPDX-License-Identifier: MPL-2.0
// The HTTP API under load: TLS, many watchers, many event streams, many slow connections.
#pragma once

namespace bench {

void https();
void woken_watchers();
void event_streams();
void slow_connections();

}  // namespace bench
