// SPDX-License-Identifier: MPL-2.0
// The provider of an auth method: the keys that sign its tokens, and with OpenID Connect its endpoints. These
// functions wait for answers of the provider: call them on a worker.
#pragma once

#include <memory>
#include <string>

#include "agent/sign_in/tokens.h"

namespace agent::sign_in {

struct Provider {
  SigningKeys keys;
  std::string issuer;  // empty: any
  // For OIDC.
  std::string authorize_url, token_url, user_info_url;
  bool secret_in_body = false;  // it does not take the client's secret in a header
};
using ProviderPtr = std::shared_ptr<const Provider>;

// Reads the keys in the method, or asks for them. Errc::unavailable names the address and what is wrong;
// denied: the provider is at an address that the method does not name.
core::Result<ProviderPtr> look_up(const core::model::AuthConfig& config);

// Trades the code that a browser brought from the provider for tokens.
struct CodeTrade {
  std::string code, redirect_uri, client_secret;
  std::string verifier;  // PKCE (RFC 7636); empty: without
};
struct TradedTokens {
  std::string id_token, access_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("id_token", &TradedTokens::id_token);
    visit("access_token", &TradedTokens::access_token);
  }
};
core::Result<TradedTokens> trade(const core::model::AuthConfig& config, const Provider& provider,
                                 const CodeTrade& what);
// The user's claims from the provider, as JSON.
core::Result<std::string> user_info(const core::model::AuthConfig& config, const Provider& provider,
                                    const std::string& access_token);

}  // namespace agent::sign_in
