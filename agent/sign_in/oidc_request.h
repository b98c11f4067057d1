// SPDX-License-Identifier: MPL-2.0
// How a browser goes to the provider and comes back (OpenID Connect, the authorization code flow). Servers
// remember nothing in between: `state` proves that one of them began this login, since only they know the
// client secret.
#pragma once

#include <string>
#include <string_view>

#include "agent/sign_in/provider.h"

namespace agent::sign_in {

struct OidcRequest {
  std::string method;        // the name of the auth method
  std::string redirect_uri;  // where the browser comes back to
  std::string nonce;         // a secret of the client that signs in
};

// A new state; it is valid for ten minutes.
std::string make_state(const OidcRequest& request, std::string_view client_secret, core::WallTime now);
// Errc::denied.
core::Status check_state(const OidcRequest& request, std::string_view client_secret, std::string_view state,
                         core::WallTime now);
// The verifier of PKCE (RFC 7636) that belongs to the state.
std::string verifier_of(std::string_view client_secret, std::string_view state);
// The address to open in a browser.
std::string login_url(const core::model::AuthConfig& config, const Provider& provider,
                      const OidcRequest& request, std::string_view client_secret, const std::string& state);

}  // namespace agent::sign_in
