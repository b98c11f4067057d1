// SPDX-License-Identifier: MPL-2.0
// Replaces the files of the `tls` block while the agent runs.
#pragma once

#include <string>

#include "core/base/result.h"

namespace agent::server {

// Blocks until the file is durable. It keeps its permissions: users read the CA certificate too.
core::Status replace_pem(const std::string& path, const std::string& text);

}  // namespace agent::server
