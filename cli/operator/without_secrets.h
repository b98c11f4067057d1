// SPDX-License-Identifier: MPL-2.0
// Removes credentials from the files of a debug bundle, which people pass on.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Replaces the logins in URLs, and in JSON the text of members whose name says that it is a credential, such
// as "splunk-token" in a plugin's configuration.
std::string without_secrets(std::string_view content);

}  // namespace cli
