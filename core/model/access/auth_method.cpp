// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/auth_method.h"

#include <algorithm>
#include <array>

#include "core/base/limits.h"
#include "core/model/access/acl.h"
#include "core/model/access/variable.h"

namespace core::model {
namespace {

constexpr std::array<std::string_view, 10> kAlgorithms{"RS256", "RS384", "RS512", "ES256", "ES384",
                                                       "ES512", "PS256", "PS384", "PS512", "EdDSA"};

Status check_address(const char* member, const std::string& url) {
  if (url.starts_with("https://") || url.starts_with("http://")) return ok_status();
  return invalid(std::string(member) + " must begin with https:// or http://, not " + quoted(url));
}

// A text is well-formed if all that it lacks is a value.
Status check_format(const char* member, const std::string& text) {
  const auto filled = filled_in(text, {});
  return filled.ok() || filled.error().code == Errc::not_found ? ok_status()
                                                               : Status(within(member, filled.error()));
}

Status check_oidc(const AuthConfig& config) {
  if (config.discovery_url.empty()) return invalid("missing OIDCDiscoveryURL");
  if (config.client_id.empty()) return invalid("missing OIDCClientID");
  if (config.client_secret.empty() && !config.pkce())
    return invalid("missing OIDCClientSecret: it is required unless PKCE is enabled");
  if (config.redirect_uris.empty()) return invalid("missing AllowedRedirectURIs");
  if (!config.public_keys.empty() || !config.jwks_url.empty())
    return invalid("JWTValidationPubKeys and JWKSURL are for methods of type JWT");
  return ok_status();
}

Status check_jwt(const AuthConfig& config) {
  const int ways = static_cast<int>(!config.public_keys.empty()) +
                   static_cast<int>(!config.jwks_url.empty()) +
                   static_cast<int>(!config.discovery_url.empty());
  if (ways != 1)
    return invalid("exactly one of JWTValidationPubKeys, JWKSURL and OIDCDiscoveryURL must be set");
  if (!config.client_id.empty() || !config.client_secret.empty())
    return invalid("OIDCClientID and OIDCClientSecret are for methods of type OIDC");
  return ok_status();
}

Status check_config(const AuthMethod& method) {
  if (!method.config) return invalid("missing auth method Config");
  const auto& config = *method.config;
  TRY(method.type == kOidcMethod ? check_oidc(config) : check_jwt(config));
  if (!config.discovery_url.empty()) TRY(check_address("OIDCDiscoveryURL", config.discovery_url));
  if (!config.jwks_url.empty()) TRY(check_address("JWKSURL", config.jwks_url));
  for (const auto& address : config.endpoint_addresses) TRY(check_address("OIDCEndpointAddresses", address));
  for (const auto& algorithm : config.algorithms)
    if (std::find(kAlgorithms.begin(), kAlgorithms.end(), algorithm) == kAlgorithms.end())
      return invalid("unsupported signing algorithm " + quoted(algorithm) + " in SigningAlgs");
  if (config.client_assertion.given()) return invalid("OIDCClientAssertion is not supported by this release");
  if (config.verbose_logging)
    return invalid("VerboseLogging is not supported: this release never logs a token's claims");
  return ok_status();
}

}  // namespace

Status validate(const AuthMethod& method) {
  if (!is_acl_name(method.name))
    return invalid("invalid name '" + method.name +
                   "': the name of an auth method must have 1 to 128 letters, digits and '-'");
  if (method.token_locality != "local" && method.token_locality != "global")
    return invalid("invalid token locality '" + method.token_locality +
                   "': the auth method's TokenLocality must be \"local\" or \"global\"");
  if (method.type != kJwtMethod && method.type != kOidcMethod)
    return invalid("invalid token type '" + method.type +
                   "': the auth method's Type must be \"JWT\" or \"OIDC\"");
  if (const auto ttl = method.max_token_ttl.value; ttl < limits::kSignInTtlMin || ttl > limits::kSignInTtlMax)
    return invalid("invalid MaxTokenTTL value '" + format_duration(ttl) + "' (should be between " +
                   format_duration(limits::kSignInTtlMin) + " and " + format_duration(limits::kSignInTtlMax) +
                   ")");
  TRY(check_format("TokenNameFormat", method.token_name_format));
  TRY(check_config(method));
  return method.type == kOidcMethod ? check_variable_path(secret_path(method)) : ok_status();
}

Status validate(const BindingRule& rule) {
  if (rule.method.empty()) return invalid("auth method is missing: a binding rule must set AuthMethod");
  if (rule.description.size() > limits::kAclTextMax)
    return invalid("description longer than " + std::to_string(limits::kAclTextMax));
  if (rule.bind_type.empty())
    return invalid("bind type is missing: BindType must be role, policy or management");
  if (rule.bind_type == kBindManagement)
    return rule.bind_name.empty()
               ? ok_status()
               : Status(invalid(
                     "bind name should be empty: a binding rule of type management takes no BindName"));
  if (rule.bind_type != kBindRole && rule.bind_type != kBindPolicy)
    return invalid("unsupported bind type: " + quoted(rule.bind_type) +
                   "; BindType must be role, policy or management");
  if (rule.bind_name.empty())
    return invalid("bind name is missing: set BindName to the role or policy that the rule grants");
  return check_format("bind name", rule.bind_name);
}

Result<std::string> filled_in(std::string_view text, const Values& values) {
  std::string out;
  Status lacking = ok_status();
  while (!text.empty()) {
    const auto at = std::min(text.find("${"), text.size());
    const auto plain = text.substr(0, at);
    out += plain;
    text.remove_prefix(at);
    if (text.empty()) break;
    if (plain.ends_with('$')) {  // "$${"
      out += '{';
      text.remove_prefix(2);
      continue;
    }
    const auto end = text.find('}');
    if (end == text.npos) return invalid("\"${\" has no closing \"}\"");
    std::string name(text.substr(2, end - 2));
    text.remove_prefix(end + 1);
    std::erase(name, ' ');
    if (name.empty() || name.find_first_of("${\"(") != name.npos)
      return invalid("\"${...}\" takes the name of a value, like value.team, not " + quoted(name));
    if (const auto found = values.find(name); found != values.end())
      out += found->second;
    else if (lacking.ok())
      lacking = Error{Errc::not_found, "the auth method's claim mappings define no value " + quoted(name)};
  }
  if (!lacking.ok()) return lacking.error();
  return out;
}

std::string secret_path(const AuthMethod& method) { return std::string(kAuthSecrets) + method.name; }

}  // namespace core::model
