// SPDX-License-Identifier: MPL-2.0
// The reference page of the HTTP API, made of the table of routes.
#pragma once

#include <string>

namespace agent::http {

// In Markdown.
std::string routes_page();

}  // namespace agent::http
