// SPDX-License-Identifier: MPL-2.0
// The certificate authorities that the agent's environment names. Git does not read these variables
// itself.
#pragma once

#include <unistd.h>

#include <cstdlib>
#include <string>

namespace agent::client {

inline constexpr const char* kAuthorityFile = "SSL_CERT_FILE";
inline constexpr const char* kAuthorityDirectory = "SSL_CERT_DIR";

// The absolute path in the variable. Empty if it has none that can be read: the system's authorities apply.
inline std::string authorities(const char* variable) {
  const char* path = ::getenv(variable);
  return path != nullptr && *path == '/' && ::access(path, R_OK) == 0 ? path : "";
}

}  // namespace agent::client
