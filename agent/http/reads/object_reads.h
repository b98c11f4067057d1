// SPDX-License-Identifier: MPL-2.0
// Answers a plain read of one object with a single query. The steps of routing.cpp and token_guard.h cost
// more than such a query, and decide nothing if this agent is a server of the region, the request does not
// block, and the token is known and has the right.
//
// Nothing is refused here. Every other request takes the usual way, and so does one whose token or policies
// have changed by the time of its answer.
#pragma once

#include "agent/http/routes.h"

namespace agent::http {

// `usual` itself, if the route is not one of these reads. `api` and `route` outlive the result.
net::http::Handler with_object_reads(const Api& api, const Route& route, net::http::Handler usual);

}  // namespace agent::http
