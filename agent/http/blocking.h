// SPDX-License-Identifier: MPL-2.0
// Ends blocking queries whose HTTP client has closed its connection. A client that has closed only its
// sending side looks the same and may still read, so the query is answered at once instead of being dropped.
#pragma once

#include <optional>

#include "core/server/queries/query.h"
#include "net/http/server/responder.h"

namespace agent::http {

// Call before the query is sent. Takes the responder's on_gone if the query blocks.
void end_with_client(const net::http::Responder& responder, core::server::Query& query);
// The same request with the shortest wait time, for relay::Hooks; nothing if it is no blocking query.
std::optional<net::http::Request> without_waiting(const net::http::Request& request);

}  // namespace agent::http
