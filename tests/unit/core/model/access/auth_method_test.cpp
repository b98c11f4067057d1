// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/auth_method.h"

#include <catch2/catch.hpp>

#include "core/base/fields.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;

namespace {

AuthMethod by_token() {
  AuthMethod method;
  method.name = "ci";
  method.type = kJwtMethod;
  method.token_locality = "local";
  method.max_token_ttl.value = 1h;
  method.config.emplace().jwks_url = "https://id.example/keys";
  return method;
}

AuthMethod by_browser() {
  auto method = by_token();
  method.type = kOidcMethod;
  auto& config = method.config.emplace();
  config.discovery_url = "https://id.example";
  config.client_id = "nomad";
  config.client_secret = kRedacted;
  config.redirect_uris = {"http://localhost:4649/oidc/callback"};
  return method;
}

std::string refusal(const Status& status) { return status.ok() ? "" : status.error().detail; }

}  // namespace

TEST_CASE("names in \"${}\" are replaced by their values", "[model][sign-in]") {
  const Values values{{"value.team", "${x}$"}, {"value.user", "ada"}};
  const auto filled = [&](const std::string& text) {
    const auto out = filled_in(text, values);
    return out.ok() ? *out : out.error().detail;
  };
  CHECK(filled("plain $1 }") == "plain $1 }");
  CHECK(filled("${value.user}-${ value.user }") == "ada-ada");
  CHECK(filled("${value.team}${value.user}") == "${x}$ada");  // values are not looked at again
  CHECK(filled("$${value.user}") == "${value.user}");
  CHECK(filled("${value.age}") == "the auth method's claim mappings define no value \"value.age\"");
  CHECK(filled("a ${value.user") == "\"${\" has no closing \"}\"");
  CHECK(filled_in("${value.age} ${", values).error().code == Errc::invalid);
  CHECK(filled_in("${upper(value.user)}", values).error().code == Errc::invalid);
}

TEST_CASE("an auth method must say who signs tokens, and for how long its own are valid",
          "[model][sign-in]") {
  CHECK(refusal(validate(by_token())).empty());
  CHECK(refusal(validate(by_browser())).empty());
  struct Case {
    void (*change)(AuthMethod&);
    const char* why;
  };
  const Case of_token[] = {
      {[](AuthMethod& m) { m.name = "a b"; },
       "invalid name 'a b': the name of an auth method must have 1 to 128 letters, digits and '-'"},
      {[](AuthMethod& m) { m.type = "LDAP"; },
       "invalid token type 'LDAP': the auth method's Type must be \"JWT\" or \"OIDC\""},
      {[](AuthMethod& m) { m.token_locality = ""; },
       "invalid token locality '': the auth method's TokenLocality must be \"local\" or \"global\""},
      {[](AuthMethod& m) { m.max_token_ttl.value = 30s; },
       "invalid MaxTokenTTL value '30s' (should be between 1m0s and 24h0m0s)"},
      {[](AuthMethod& m) { m.token_name_format = "${x"; }, "TokenNameFormat: \"${\" has no closing \"}\""},
      {[](AuthMethod& m) { m.config.reset(); }, "missing auth method Config"},
      {[](AuthMethod& m) { m.config->public_keys = {"key"}; },
       "exactly one of JWTValidationPubKeys, JWKSURL and OIDCDiscoveryURL must be set"},
      {[](AuthMethod& m) { m.config->jwks_url = "file:///etc/keys"; },
       "JWKSURL must begin with https:// or http://, not \"file:///etc/keys\""},
      {[](AuthMethod& m) { m.config->algorithms = {"HS256"}; },
       "unsupported signing algorithm \"HS256\" in SigningAlgs"},
      {[](AuthMethod& m) { m.config->verbose_logging = true; },
       "VerboseLogging is not supported: this release never logs a token's claims"}};
  for (const auto& [change, why] : of_token) {
    auto method = by_token();
    change(method);
    CHECK(refusal(validate(method)) == why);
  }
  const Case of_browser[] = {
      {[](AuthMethod& m) { m.config->discovery_url = ""; }, "missing OIDCDiscoveryURL"},
      {[](AuthMethod& m) { m.config->client_secret = "", m.config->disable_pkce = true; },
       "missing OIDCClientSecret: it is required unless PKCE is enabled"},
      {[](AuthMethod& m) { m.config->redirect_uris = {}; }, "missing AllowedRedirectURIs"},
      {[](AuthMethod& m) { m.config->client_assertion.text = "{\"KeySource\":\"nomad\"}"; },
       "OIDCClientAssertion is not supported by this release"}};
  for (const auto& [change, why] : of_browser) {
    auto method = by_browser();
    change(method);
    CHECK(refusal(validate(method)) == why);
  }
}

TEST_CASE("a binding rule gives one thing", "[model][sign-in]") {
  BindingRule rule;
  rule.method = "ci";
  const auto refused = [&](std::string_view type, std::string_view name) {
    rule.bind_type = type;
    rule.bind_name = name;
    return refusal(validate(rule));
  };
  CHECK(refused("role", "team-${value.team}").empty());
  CHECK(refused("management", "").empty());
  CHECK(refused("", "") == "bind type is missing: BindType must be role, policy or management");
  CHECK(refused("node", "n") ==
        "unsupported bind type: \"node\"; BindType must be role, policy or management");
  CHECK(refused("policy", "") ==
        "bind name is missing: set BindName to the role or policy that the rule grants");
  CHECK(refused("management", "all") ==
        "bind name should be empty: a binding rule of type management takes no BindName");
  CHECK(refused("role", "${") == "bind name: \"${\" has no closing \"}\"");
}

TEST_CASE("durations of auth methods are text, and read as numbers, too", "[model][sign-in]") {
  const auto read =
      from_json<AuthMethod>(R"({"MaxTokenTTL":3600000000000,"Config":{"ClockSkewLeeway":"5s"}})");
  REQUIRE(read.ok());
  CHECK(to_json(*read).find(R"("MaxTokenTTL":"1h0m0s")") != std::string::npos);
  CHECK(read->config->clock_skew_leeway.value == 5s);
}

TEST_CASE("an empty duration of an auth method is none", "[model][acl]") {
  const auto config =
      core::from_json<core::model::AuthConfig>(R"({"ExpirationLeeway":"","ClockSkewLeeway":"5s"})");
  REQUIRE(config.ok());
  CHECK(config->expiration_leeway.value == core::Duration::zero());
  CHECK(config->clock_skew_leeway.value == std::chrono::seconds(5));
}
