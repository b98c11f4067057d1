// SPDX-License-Identifier: MPL-2.0
// Signing in with an account of another system: auth methods say whom to believe, binding rules what the
// people that it knows may do here. docs/reference/access.md describes both.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/record.h"

namespace core::model {

// A duration that the API writes as text ("1h0m0s").
struct DurationText {
  Duration value{};
  friend bool operator==(const DurationText&, const DurationText&) = default;
};
inline void encode(json::Writer& w, DurationText v) { w.string(format_duration(v.value)); }
// Command lines send "" for what was not given.
inline Status decode(json::Value v, DurationText& out) {
  if (v.kind() == json::Kind::string && v.string().empty()) return out = {}, Unit{};
  return core::decode(v, out.value);
}

struct AuthConfig {
  // For OIDC, and for JWT as one way to find the provider's keys.
  std::string discovery_url;
  std::vector<std::string> discovery_ca;  // PEM; empty: the authorities that the system trusts
  // Further addresses ("https://host") at which the provider may have its endpoints.
  std::vector<std::string> endpoint_addresses;
  // For OIDC. The state has kRedacted in place of the secret, which is in a variable: secret_path().
  std::string client_id, client_secret;
  std::vector<std::string> scopes, redirect_uris;
  bool disable_user_info = false, disable_pkce = false;
  std::optional<bool> enable_pkce;  // as clients of Nomad 1.10 say it
  // For JWT: the keys, or where they are.
  std::vector<std::string> public_keys;  // PEM
  std::string jwks_url, jwks_ca;
  DurationText expiration_leeway, not_before_leeway, clock_skew_leeway;
  // For both.
  std::vector<std::string> audiences, issuers, algorithms;
  std::map<std::string, std::string> claims, list_claims;  // claim -> name in binding rules
  bool verbose_logging = false;
  json::Raw client_assertion;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("OIDCDiscoveryURL", &AuthConfig::discovery_url);
    visit("DiscoveryCaPem", &AuthConfig::discovery_ca);
    visit("OIDCEndpointAddresses", &AuthConfig::endpoint_addresses);
    visit("OIDCClientID", &AuthConfig::client_id);
    visit("OIDCClientSecret", &AuthConfig::client_secret);
    visit("OIDCScopes", &AuthConfig::scopes);
    visit("AllowedRedirectURIs", &AuthConfig::redirect_uris);
    visit("OIDCDisableUserInfo", &AuthConfig::disable_user_info);
    visit("OIDCDisablePKCE", &AuthConfig::disable_pkce);
    visit("OIDCEnablePKCE", &AuthConfig::enable_pkce);
    visit("JWTValidationPubKeys", &AuthConfig::public_keys);
    visit("JWKSURL", &AuthConfig::jwks_url);
    visit("JWKSCACert", &AuthConfig::jwks_ca);
    visit("ExpirationLeeway", &AuthConfig::expiration_leeway);
    visit("NotBeforeLeeway", &AuthConfig::not_before_leeway);
    visit("ClockSkewLeeway", &AuthConfig::clock_skew_leeway);
    visit("BoundAudiences", &AuthConfig::audiences);
    visit("BoundIssuer", &AuthConfig::issuers);
    visit("SigningAlgs", &AuthConfig::algorithms);
    visit("ClaimMappings", &AuthConfig::claims);
    visit("ListClaimMappings", &AuthConfig::list_claims);
    visit("VerboseLogging", &AuthConfig::verbose_logging);
    visit("OIDCClientAssertion", &AuthConfig::client_assertion);
  }
  bool pkce() const { return enable_pkce.value_or(!disable_pkce); }
};

inline constexpr std::string_view kJwtMethod = "JWT", kOidcMethod = "OIDC";
// The API shows this in place of a secret. Writing it back keeps the secret.
inline constexpr std::string_view kRedacted = "redacted";

struct AuthMethod {
  static constexpr RecordKind kKind = RecordKind::acl_auth_method;
  std::string name, type;
  std::string token_locality;     // "local" or "global"
  std::string token_name_format;  // see filled_in()
  DurationText max_token_ttl;
  bool is_default = false;  // of its type
  std::optional<AuthConfig> config;
  std::string hash;
  Timestamp create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &AuthMethod::name);
    visit("Type", &AuthMethod::type);
    visit("TokenLocality", &AuthMethod::token_locality);
    visit("TokenNameFormat", &AuthMethod::token_name_format);
    visit("MaxTokenTTL", &AuthMethod::max_token_ttl);
    visit("Default", &AuthMethod::is_default);
    visit("Config", &AuthMethod::config);
    visit("Hash", &AuthMethod::hash);
    visit("CreateTime", &AuthMethod::create_time);
    visit("ModifyTime", &AuthMethod::modify_time);
  }
  std::string_view record_name() const { return name; }
};

// The stub in lists, which is shown also to callers who have no token yet.
struct AuthMethodStub {
  std::string name, type;
  bool is_default = false;
  std::string hash;
  Index create_index, modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &AuthMethodStub::name);
    visit("Type", &AuthMethodStub::type);
    visit("Default", &AuthMethodStub::is_default);
    visit("Hash", &AuthMethodStub::hash);
    visit("CreateIndex", &AuthMethodStub::create_index);
    visit("ModifyIndex", &AuthMethodStub::modify_index);
  }
};

inline constexpr std::string_view kBindRole = "role", kBindPolicy = "policy", kBindManagement = "management";

// Gives a right to those who sign in with `method` and whose claims match the selector.
struct BindingRule {
  static constexpr RecordKind kKind = RecordKind::acl_binding_rule;
  std::string id, description, method;
  std::string selector;   // core/filter, on `value.NAME` and `list.NAME`; empty: everybody
  std::string bind_type;  // kBindRole, ...
  std::string bind_name;  // see filled_in()
  std::string hash;
  Timestamp create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &BindingRule::id);
    visit("Description", &BindingRule::description);
    visit("AuthMethod", &BindingRule::method);
    visit("Selector", &BindingRule::selector);
    visit("BindType", &BindingRule::bind_type);
    visit("BindName", &BindingRule::bind_name);
    visit("Hash", &BindingRule::hash);
    visit("CreateTime", &BindingRule::create_time);
    visit("ModifyTime", &BindingRule::modify_time);
  }
  std::string_view record_name() const { return id; }
};

struct BindingRuleStub {
  std::string id, description, method, hash;
  Index create_index, modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &BindingRuleStub::id);
    visit("Description", &BindingRuleStub::description);
    visit("AuthMethod", &BindingRuleStub::method);
    visit("Hash", &BindingRuleStub::hash);
    visit("CreateIndex", &BindingRuleStub::create_index);
    visit("ModifyIndex", &BindingRuleStub::modify_index);
  }
};

// Errc::invalid: the part of the method, or of the rule, that cannot be.
Status validate(const AuthMethod& method);
Status validate(const BindingRule& rule);

// The text with the values of the names in it: "team-${value.team}" ("$${" is a plain "${"). Errc::invalid
// if the text is malformed, Errc::not_found if there is no value of that name.
using Values = std::map<std::string, std::string>;
Result<std::string> filled_in(std::string_view text, const Values& values);

// The variable in the namespace "default" with the method's client secret. Only management tokens read it.
inline constexpr std::string_view kAuthSecrets = "nomad/auth-methods/";
// The secrets of tokens are there too.
inline constexpr std::string_view kTokenSecrets = "nomad/auth-methods/~token-";
inline constexpr const char* kClientSecretItem = "OIDCClientSecret";
std::string secret_path(const AuthMethod& method);

}  // namespace core::model
