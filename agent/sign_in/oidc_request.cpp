// SPDX-License-Identifier: MPL-2.0
#include "agent/sign_in/oidc_request.h"

#include <algorithm>
#include <chrono>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "net/http/target.h"
#include "net/secure/at_rest.h"
#include "net/secure/jwt.h"

namespace agent::sign_in {
namespace {

constexpr core::Duration kClocksOfServers = std::chrono::minutes(1);

// A text that only those can compute who know the client secret.
std::string proof(std::string_view client_secret, std::string_view purpose, std::string_view of) {
  const auto key = net::secure::derived(net::secure::public_key_of(purpose), client_secret);
  return net::secure::url_base64(net::secure::raw(net::secure::derived(key, of)));
}

std::string signed_part(const OidcRequest& request, std::string_view begin) {
  return std::string(begin) + "\n" + request.method + "\n" + request.redirect_uri + "\n" + request.nonce;
}

}  // namespace

std::string make_state(const OidcRequest& request, std::string_view client_secret, core::WallTime now) {
  const auto begin = std::to_string(now.ns) + "." + net::secure::url_base64(net::secure::random_bytes(16));
  return begin + "." + proof(client_secret, "oidc state", signed_part(request, begin));
}

core::Status check_state(const OidcRequest& request, std::string_view client_secret, std::string_view state,
                         core::WallTime now) {
  const auto last = std::min(state.rfind('.'), state.size());
  const auto begin = state.substr(0, last), shown = state.substr(std::min(last + 1, state.size()));
  const auto made = core::parse_integer<std::int64_t>(begin.substr(0, begin.find('.')));
  if (!made ||
      !net::secure::same_secret(shown, proof(client_secret, "oidc state", signed_part(request, begin))))
    return core::Error{core::Errc::denied, "unknown OIDC state: this login was not started on this cluster"};
  const auto age = now - core::WallTime{*made};
  if (age > core::limits::kOidcLoginTimeMax || age < -kClocksOfServers)
    return core::Error{core::Errc::denied, "this login took longer than " +
                                               core::format_duration(core::limits::kOidcLoginTimeMax) +
                                               ": log in again"};
  return core::ok_status();
}

std::string verifier_of(std::string_view client_secret, std::string_view state) {
  return proof(client_secret, "oidc verifier", state);
}

std::string login_url(const core::model::AuthConfig& config, const Provider& provider,
                      const OidcRequest& request, std::string_view client_secret, const std::string& state) {
  std::string scopes = "openid";
  for (const auto& scope : config.scopes)
    if (scope != "openid") scopes += " " + scope;
  auto out = provider.authorize_url;
  const auto add = [&out](const char* name, const std::string& value) {
    out +=
        (out.find('?') == out.npos ? "?" : "&") + std::string(name) + "=" + net::http::percent_encode(value);
  };
  add("response_type", "code");
  add("client_id", config.client_id);
  add("redirect_uri", request.redirect_uri);
  add("scope", scopes);
  add("state", state);
  add("nonce", request.nonce);
  if (config.pkce()) {
    add("code_challenge", net::secure::url_base64(core::sha256(verifier_of(client_secret, state))));
    add("code_challenge_method", "S256");
  }
  return out;
}

}  // namespace agent::sign_in
