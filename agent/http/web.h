// SPDX-License-Identifier: MPL-2.0
// The web pages below /ui/: files of agent/ui that are part of the program, served from memory.
#pragma once

#include "agent/http/api.h"
#include "net/http/server/router.h"

namespace agent::http {

// Adds /ui/ with all paths below it, and a redirect from / to it. `api` outlives the router.
void add_web_pages(net::http::Router& router, const Api& api);

}  // namespace agent::http
