// SPDX-License-Identifier: MPL-2.0
// The agent's web pages, opened in the user's browser.
#pragma once

#include <string>
#include <string_view>

#include "cli/call.h"

namespace cli {

// The address of a page; with an empty path, of the first one.
core::Result<std::string> page_address(const Api& api, std::string_view path);
std::string job_page(std::string_view id, std::string_view ns);
std::string variable_page(std::string_view path, std::string_view ns);

// Starts a browser and does not wait for it. Errc::not_found: there is none.
core::Status open_browser(const std::string& address);

// For commands with kUi: opens the page if the user wants that. Without a browser prints the address.
void offer_page(const Call& call, std::string_view path);

}  // namespace cli
