// SPDX-License-Identifier: MPL-2.0
// Requests to Vault, and the meaning of its HTTP statuses.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace core::vault {

struct Request {
  enum class Method { get, put, post };
  Method method = Method::get;
  std::string path;                // below /v1/, encoded; may have a query
  std::string token = {};          // empty: none is needed
  std::string body = {};           // JSON
  std::string ns = {};             // Vault's namespace; empty: the configured one
  bool in_root_namespace = false;  // sys/health exists only there
};

// The JSON of a successful response, or "null" if it has none. Errors have Vault's words: denied (401, 403),
// not_found, invalid (other 4xx), or unavailable if a retry may succeed.
Result<std::string> response_body(int status, std::string body);

// A standby server answers with a redirect to the active one.
constexpr bool is_redirect(int status) {
  return status == 301 || status == 302 || status == 307 || status == 308;
}
// The URL to send the request to next. `redirects`: how many this request has followed. Errc::unavailable
// during an election, when standbys point at each other, and for a redirect that would send the token
// without TLS.
Result<std::string> redirect_target(std::string_view from, std::string_view location, unsigned redirects);

}  // namespace core::vault
