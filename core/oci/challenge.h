// SPDX-License-Identifier: MPL-2.0
// Parses a registry's refusals: an authentication challenge, or an error.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace core::oci {

struct Challenge {
  std::string scheme;                             // in lower case: "bearer", "basic"
  std::map<std::string, std::string> parameters;  // "realm", "service", "scope"
};

// Of the challenges in the WWW-Authenticate headers, joined by commas: Bearer, else Basic, else one without a
// scheme.
Challenge parse_challenge(std::string_view header);
// What to ask a token for: the scopes of the challenge, and to pull from the repository.
std::vector<std::string> token_scopes(const Challenge& challenge, const std::string& repository);

// How long to wait before a request with this answer is sent again. Unset: it has failed.
std::optional<Duration> wait_before_retry(int status, std::string_view retry_after, int retries);

// Errc::denied for 401 and 403, not_found for 404, busy for 429, else unavailable. Of the body, only the
// message of a registry's error is passed on: a job can name any server as its registry.
Error registry_error(int status, std::string_view body, std::string_view retry_after);

}  // namespace core::oci
