// SPDX-License-Identifier: MPL-2.0
// Parses files with KEY=value lines for a task's environment, in the format of shells and .env files.
#pragma once

#include <map>
#include <string>

#include "core/base/result.h"

namespace agent::client {

// Comments, empty lines and a leading "export" are allowed. 'text' is used as it is, and so is a backslash
// outside of quotes. "text" takes the escapes of JSON, \$ and \'; another is an error. A # begins a comment,
// except in quotes or directly after unquoted text. Errors name the line, and quote nothing of it: it may be
// secret.
core::Result<std::map<std::string, std::string>> parse_env_file(std::string_view text);

}  // namespace agent::client
