// SPDX-License-Identifier: MPL-2.0
// Errors for people. Scripts and Nomad's tools match "Unexpected response code: 404" and "1 error occurred",
// so errors keep these words everywhere but on a terminal.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Leaves only the agent's sentence of a refusal, and turns nested lists of errors into one line for each
// fault. Any other text is returned unchanged.
std::string readable_error(std::string_view text);

}  // namespace cli
