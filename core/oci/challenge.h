// SPDX-License-Identifier: MPL-2.0
// Parses a registry's refusals: an authentication challenge, or an error.
#pragma once

#include <map>
#include <string>

#include "core/base/result.h"

namespace core::oci {

struct Challenge {
  std::string scheme;                             // in lower case: "bearer", "basic"
  std::map<std::string, std::string> parameters;  // "realm", "service", "scope"
};

// The first challenge of a WWW-Authenticate header.
Challenge parse_challenge(std::string_view header);

// Errc::denied for 401 and 403, not_found for 404, busy for 429, else unavailable. Of the body, only the
// message of a registry's error is passed on: a job can name any server as its registry.
Error registry_error(int status, std::string_view body, std::string_view retry_after);

}  // namespace core::oci
