// SPDX-License-Identifier: MPL-2.0
#include "agent/sign_in/provider.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/base/text/url_login.h"
#include "net/http/client/proxy.h"
#include "net/http/target.h"

namespace agent::sign_in {
namespace {

using core::Errc;
using core::Error;
using core::model::AuthConfig;
using net::http::Outgoing;

constexpr core::Duration kProviderTimeout = std::chrono::seconds(10);

core::Result<net::http::Url> place_of(const std::string& url) {
  auto place = net::http::parse_location(url);
  if (!place.ok() || !place->login.empty())
    return core::invalid(core::quoted(core::with_origins_only(url)) + " is not an http or https URL");
  return place;
}

// An attacker who controls the provider's responses must not be able to direct us to any address.
core::Status check_named(const AuthConfig& config, const std::string& url, const net::http::Url& place) {
  auto named = config.endpoint_addresses;
  named.push_back(config.discovery_url);
  named.push_back(config.jwks_url);
  for (const auto& address : named)
    if (const auto known = place_of(address); known.ok() && known->same_origin(place))
      return core::ok_status();
  return Error{Errc::denied, "the provider names the address " + core::quoted(core::with_origins_only(url)) +
                                 ", which is not in OIDCEndpointAddresses of the auth method"};
}

std::string joined_pem(const std::vector<std::string>& certificates) {
  std::string out;
  for (const auto& one : certificates) out += one + "\n";
  return out;
}

// The body of the answer, if its status is 200. A GET without credentials follows redirects, to named hosts
// only.
core::Result<std::string> ask(const AuthConfig& config, const std::string& url, const std::string& ca,
                              Outgoing request, int redirects_left = 5) {
  const bool follows = request.method == net::http::Method::get && !request.headers.find("Authorization");
  TRY(const auto place, place_of(url));
  TRY(check_named(config, url, place));
  request.target = place.target;
  request.timeout = kProviderTimeout;
  request.body_bytes_max = core::limits::kProviderBytesMax;
  request.headers.set("Accept", "application/json");
  if (place.https) {
    TRY(request.tls, net::tls::Context::of_client({.ca_pem = ca}));
  }
  const auto failed = [&](const std::string& why) {
    return Error{Errc::unavailable, "the provider at " + core::with_origins_only(url) + " " + why};
  };
  const auto answer = net::http::fetch_by_proxy(place, std::move(request));
  if (!answer.ok()) return failed("does not answer: " + answer.error().detail);
  if (const auto to = answer->headers.find("Location");
      to && answer->status / 100 == 3 && follows && redirects_left > 0) {
    const auto origin =
        to->starts_with('/') ? url.substr(0, url.find_first_of("/?", url.find("://") + 3)) : "";
    return ask(config, origin + std::string(*to), ca, {}, redirects_left - 1);
  }
  if (answer->status != 200) return failed("answered with status " + std::to_string(answer->status));
  return answer->body.text();
}

struct Discovered {
  std::string issuer, authorize_url, token_url, user_info_url, keys_url;
  std::vector<std::string> secret_ways;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("issuer", &Discovered::issuer);
    visit("authorization_endpoint", &Discovered::authorize_url);
    visit("token_endpoint", &Discovered::token_url);
    visit("userinfo_endpoint", &Discovered::user_info_url);
    visit("jwks_uri", &Discovered::keys_url);
    visit("token_endpoint_auth_methods_supported", &Discovered::secret_ways);
  }
};

std::string without_slash(std::string url) {
  while (url.ends_with('/')) url.pop_back();
  return url;
}

core::Result<SigningKeys> fetched_keys(const AuthConfig& config, const std::string& url,
                                       const std::string& ca) {
  TRY(const auto text, ask(config, url, ca, {}));
  auto keys = keys_in(text);
  if (!keys.ok())
    return Error{Errc::unavailable,
                 "the keys at " + core::with_origins_only(url) + ": " + keys.error().detail};
  return keys;
}

core::Result<ProviderPtr> discovered(const AuthConfig& config) {
  const auto ca = joined_pem(config.discovery_ca);
  const auto url = without_slash(config.discovery_url) + "/.well-known/openid-configuration";
  TRY(const auto text, ask(config, url, ca, {}));
  const auto found = core::from_json<Discovered>(text);
  if (!found.ok())
    return Error{Errc::unavailable,
                 "the answer of " + core::with_origins_only(url) + ": " + found.error().detail};
  if (without_slash(found->issuer) != without_slash(config.discovery_url))
    return Error{Errc::denied, "the provider at " + core::with_origins_only(config.discovery_url) +
                                   " reports the issuer " + core::quoted(found->issuer) +
                                   ": OIDCDiscoveryURL must equal the issuer"};
  // Browsers are sent there.
  if (!found->authorize_url.empty()) TRY(place_of(found->authorize_url));
  Provider out{.keys = {},
               .issuer = found->issuer,
               .authorize_url = found->authorize_url,
               .token_url = found->token_url,
               .user_info_url = found->user_info_url};
  const auto& ways = found->secret_ways;
  const auto takes = [&](std::string_view way) {
    return std::find(ways.begin(), ways.end(), way) != ways.end();
  };
  out.secret_in_body = takes("client_secret_post") && !takes("client_secret_basic");
  TRY(out.keys, fetched_keys(config, found->keys_url, ca));
  return std::make_shared<const Provider>(std::move(out));
}

std::string form(const std::vector<std::pair<std::string, std::string>>& members) {
  std::string out;
  for (const auto& [name, value] : members)
    if (!value.empty()) out += (out.empty() ? "" : "&") + name + "=" + net::http::percent_encode(value);
  return out;
}

}  // namespace

core::Result<ProviderPtr> look_up(const AuthConfig& config) {
  if (!config.discovery_url.empty()) return discovered(config);
  Provider out;
  if (!config.jwks_url.empty()) {
    TRY(out.keys, fetched_keys(config, config.jwks_url, config.jwks_ca));
  }
  for (const auto& pem : config.public_keys) {
    TRY(auto key, net::tls::PublicKey::from_pem(pem));
    out.keys.push_back({"", std::move(key)});
  }
  return std::make_shared<const Provider>(std::move(out));
}

core::Result<TradedTokens> trade(const AuthConfig& config, const Provider& provider, const CodeTrade& what) {
  // A public client only names itself (RFC 6749 §4.1.3).
  const bool in_body = provider.secret_in_body || what.client_secret.empty();
  Outgoing request{.method = net::http::Method::post};
  request.headers.set("Content-Type", "application/x-www-form-urlencoded");
  if (!in_body)
    request.headers.set("Authorization",
                        "Basic " + core::to_base64(net::http::percent_encode(config.client_id) + ":" +
                                                   net::http::percent_encode(what.client_secret)));
  request.body = form({{"grant_type", "authorization_code"},
                       {"code", what.code},
                       {"redirect_uri", what.redirect_uri},
                       {"code_verifier", what.verifier},
                       {"client_id", in_body ? config.client_id : ""},
                       {"client_secret", in_body ? what.client_secret : ""}});
  TRY(const auto text, ask(config, provider.token_url, joined_pem(config.discovery_ca), std::move(request)));
  auto tokens = core::from_json<TradedTokens>(text);
  if (!tokens.ok() || tokens->id_token.empty())
    return Error{Errc::unavailable, "the provider at " + core::with_origins_only(provider.token_url) +
                                        " answered without an id_token"};
  return tokens;
}

core::Result<std::string> user_info(const AuthConfig& config, const Provider& provider,
                                    const std::string& access_token) {
  Outgoing request;
  request.headers.set("Authorization", "Bearer " + access_token);
  return ask(config, provider.user_info_url, joined_pem(config.discovery_ca), std::move(request));
}

}  // namespace agent::sign_in
