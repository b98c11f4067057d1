// SPDX-License-Identifier: MPL-2.0
// Logins with a real provider on loopback.
#include "agent/sign_in/sign_in.h"

#include "tests/support/http_loopback.h"
#include "tests/support/identity_provider.h"

using agent::sign_in::SignIn;
using core::model::AuthConfig;
using core::model::AuthMethod;
using support::IdentityProvider;
using support::TokenSigner;

namespace {

struct Login {
  Login() { provider.url = "http://127.0.0.1:" + std::to_string(http.address.port); }

  AuthMethod method(AuthConfig config, const std::string& hash = "1") const {
    AuthMethod out;
    out.name = "work";
    out.hash = hash;
    out.config = std::move(config);
    return out;
  }
  std::string claims(const std::string& more = "") const {
    return R"("sub":"ada","exp":)" + std::to_string(http.t.loop.wall().ns / 1'000'000'000 + 100) + more;
  }
  // Runs one call and returns its result, or the error's text.
  template <class Ask>
  std::string outcome(Ask ask) {
    std::string out;
    ask([&](const core::Result<std::string>& result) {
      out = result.ok() ? *result : result.error().detail;
      http.t.stop();
    });
    http.t.run();
    return out;
  }
  std::string verified(const AuthMethod& by, const std::string& token) {
    return outcome([&](auto done) { sign_in.verify(by, token, std::move(done)); });
  }

  IdentityProvider provider{{TokenSigner("RS256")}};
  support::HttpLoopback http{
      [this](const net::http::Request& request, const net::http::Responder& responder) {
        responder.send(provider.answer(request));
      }};
  SignIn sign_in{http.t.loop};
};

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("keys come from the method, from an address or from discovery", "[sign-in]") {
  Login login;
  const auto& signer = login.provider.keys.front();
  const auto claims = "{" + login.claims(R"(,"iss":")" + login.provider.url + "\"") + "}";
  const auto token = signer.token(claims);
  AuthConfig fixed, at_address, discovered;
  fixed.public_keys = {TokenSigner("RS256").pem(), signer.pem()};
  at_address.jwks_url = login.provider.url + "/keys";
  discovered.discovery_url = login.provider.url + "/";
  CHECK(login.verified(login.method(fixed, "1"), token) == claims);
  CHECK(login.provider.asked_for_keys == 0);
  CHECK(login.verified(login.method(at_address, "2"), token) == claims);
  CHECK(login.verified(login.method(at_address, "2"), token) == claims);
  CHECK(login.provider.asked_for_keys == 1);
  CHECK(login.verified(login.method(discovered, "3"), token) == claims);
  // With discovery, the provider names itself.
  CHECK(has(login.verified(login.method(discovered, "3"), signer.token("{" + login.claims() + "}")),
            "it has no issuer (iss)"));
}

TEST_CASE("only addresses that the method names are asked", "[sign-in]") {
  Login login;
  AuthConfig config;
  config.discovery_url = login.provider.url;
  login.provider.keys_url = "http://localhost:" + std::to_string(login.http.address.port) + "/keys";
  const auto claims = "{" + login.claims(R"(,"iss":")" + login.provider.url + "\"") + "}";
  const auto token = login.provider.keys.front().token(claims);
  const auto refused = login.verified(login.method(config, "1"), token);
  CHECK(refused ==
        "the provider names the address \"http://localhost:" + std::to_string(login.http.address.port) +
            "\", which is not in OIDCEndpointAddresses of the auth method");
  CHECK(login.provider.asked_for_keys == 0);
  config.endpoint_addresses = {"http://localhost:" + std::to_string(login.http.address.port)};
  CHECK(login.verified(login.method(config, "2"), token) == claims);
}

TEST_CASE("a redirect to the keys is followed, within the named hosts", "[sign-in]") {
  Login login;
  AuthConfig config;
  config.jwks_url = login.provider.url + "/moved";
  const auto claims = "{" + login.claims() + "}";
  const auto token = login.provider.keys.front().token(claims);
  CHECK(login.verified(login.method(config, "1"), token) == claims);
  login.provider.keys_url = "http://localhost:" + std::to_string(login.http.address.port) + "/keys";
  CHECK(has(login.verified(login.method(config, "2"), token), "not in OIDCEndpointAddresses"));
}

TEST_CASE("a provider that cannot be used is named, with the reason", "[sign-in]") {
  Login login;
  AuthConfig config;
  config.jwks_url = login.provider.url + "/nowhere";
  CHECK(login.verified(login.method(config, "1"), "a.b.c") ==
        "the provider at " + login.provider.url + " answered with status 404");
  config.jwks_url = login.provider.url + "/.well-known/openid-configuration";
  CHECK(login.verified(login.method(config, "2"), "a.b.c") ==
        "the keys at " + login.provider.url + ": the key set has no usable keys");
  config = {};
  config.discovery_url = "http://localhost:" + std::to_string(login.http.address.port);
  CHECK(has(login.verified(login.method(config, "3"), "a.b.c"),
            "reports the issuer \"" + login.provider.url + "\""));
}

TEST_CASE("a browser brings a code, for which the provider says who it is", "[sign-in]") {
  Login login;
  const bool with_user_info = GENERATE(false, true);
  login.provider.claims = login.claims(R"(,"name":"of the token")");
  if (with_user_info) login.provider.user_info = R"({"sub":"ada","name":"Ada","iss":"ignored"})";
  AuthConfig config;
  config.discovery_url = login.provider.url;
  config.client_id = login.provider.client_id;
  config.client_secret = core::model::kRedacted;
  config.disable_pkce = GENERATE(false, true);
  const auto method = login.method(config);
  const auto& secret = login.provider.client_secret;
  const agent::sign_in::OidcRequest request{"work", "http://localhost:4649/oidc/callback", "nonce-1"};

  const auto url =
      login.outcome([&](auto done) { login.sign_in.begin(method, secret, request, std::move(done)); });
  REQUIRE(url.starts_with(login.provider.url + "/authorize?"));
  CHECK(has(url, "code_challenge=") != config.disable_pkce);
  CHECK_FALSE(has(url, secret));
  const auto visited = login.http.call(net::http::Method::get, url.substr(login.provider.url.size()));
  REQUIRE(visited.status == 302);
  const std::string location(visited.headers.find("Location").value_or(""));
  const net::http::Query back(location.substr(location.find('?') + 1));

  const auto complete = [&](const agent::sign_in::OidcRequest& who, const std::string& state) {
    return login.outcome([&](auto done) {
      login.sign_in.complete(
          method, secret,
          {.request = who, .state = state, .code = std::string(*back.get("code")), .issuer = ""},
          std::move(done));
    });
  };
  const std::string state(*back.get("state"));
  CHECK(has(complete({"work", request.redirect_uri, "nonce-2"}, state), "was not started on this cluster"));
  CHECK(has(complete(request, state + "x"), "was not started on this cluster"));
  CHECK(has(complete(request, ""), "was not started on this cluster"));
  const auto claims = complete(request, state);
  CHECK(has(claims, R"("sub":"ada")"));
  CHECK(has(claims, with_user_info ? R"("name":"Ada")" : R"("name":"of the token")"));
  CHECK_FALSE(has(claims, "ignored"));
  CHECK(has(complete(request, state), "answered with status 400"));  // the provider takes a code once
}
