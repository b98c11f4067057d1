// SPDX-License-Identifier: MPL-2.0
#include "core/vault/protocol.h"

#include <format>
#include <vector>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/join.h"

namespace core::vault {
namespace {

struct ErrorBody {
  std::vector<std::string> errors;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("errors", &ErrorBody::errors);
  }
};

// 412: a standby has not replicated the token yet. 472, 473: a replication secondary or a standby.
Errc code_of(int status) {
  if (status == 401 || status == 403) return Errc::denied;
  if (status == 404) return Errc::not_found;
  const bool temporary = status == 408 || status == 412 || status == 429 || status == 472 || status == 473;
  return status / 100 == 4 && !temporary ? Errc::invalid : Errc::unavailable;
}

}  // namespace

Result<std::string> response_body(int status, std::string body) {
  if (status / 100 == 2) return body.empty() ? std::string("null") : std::move(body);
  const auto parsed = from_json<ErrorBody>(body);
  if (!parsed.ok() || parsed->errors.empty())
    return Error{code_of(status), std::format("Vault: status {}", status)};
  return Error{code_of(status), std::format("Vault: {}", join(parsed->errors, ", "))};
}

Result<std::string> redirect_target(std::string_view from, std::string_view location, unsigned redirects) {
  if (redirects >= limits::kVaultRedirectsMax) return Error{Errc::unavailable, "Vault: too many redirects"};
  if (location.starts_with('/'))
    return std::string(from.substr(0, from.find('/', from.find("://") + 3))) + std::string(location);
  if (location.starts_with("https://") || (location.starts_with("http://") && from.starts_with("http://")))
    return std::string(location);
  return Error{Errc::unavailable, location.starts_with("http://")
                                      ? "Vault: refused a redirect from https to http"
                                      : "Vault: a redirect has no valid Location"};
}

}  // namespace core::vault
