// SPDX-License-Identifier: MPL-2.0
#include "agent/sign_in/tokens.h"

#include <algorithm>
#include <set>

#include "core/acl/sign_in.h"
#include "core/base/fields.h"
#include "net/secure/jwt.h"
#include "net/secure/keys.h"

namespace agent::sign_in {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using core::Errc;
using core::Error;
using core::WallTime;
using core::acl::claim_of;
using core::json::Kind;
using core::json::Value;
using Texts = std::vector<std::string>;

// As those that configured Nomad and Vault before expect.
constexpr Duration kLeeway = 150s, kSkew = 60s;

Error denied(const std::string& why) { return {Errc::denied, "the token is not accepted: " + why}; }

struct Header {
  std::string algorithm, key_id;
  core::json::Raw critical;  // extensions that change what the token means
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("alg", &Header::algorithm);
    visit("kid", &Header::key_id);
    visit("crit", &Header::critical);
  }
};

struct WebKey {
  std::string type, use, id, curve, n, e, x, y;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("kty", &WebKey::type);
    visit("use", &WebKey::use);
    visit("kid", &WebKey::id);
    visit("crv", &WebKey::curve);
    visit("n", &WebKey::n);
    visit("e", &WebKey::e);
    visit("x", &WebKey::x);
    visit("y", &WebKey::y);
  }
};

core::Result<net::tls::PublicKey> key_of(const WebKey& key) {
  const auto number = [](const std::string& text) { return net::secure::from_url_base64(text).value_or(""); };
  if (key.type == "RSA") return net::tls::PublicKey::rsa(number(key.n), number(key.e));
  if (key.type == "EC") return net::tls::PublicKey::ec(key.curve, number(key.x), number(key.y));
  if (key.type == "OKP" && key.curve == "Ed25519") return net::tls::PublicKey::ed25519(number(key.x));
  return core::invalid("unsupported key type");
}

bool holds(const Texts& texts, std::string_view text) {
  return std::find(texts.begin(), texts.end(), text) != texts.end();
}

std::string listed(const Texts& texts) {
  std::string out;
  for (const auto& text : texts) out += (out.empty() ? "" : ", ") + core::quoted(text);
  return out;
}

// Seconds since 1970, maybe with a fraction; unset if the claim is missing.
core::Result<WallTime> time_in(Value claims, const char* name) {
  constexpr double kSecondsMost = 9e9;  // the year 2255; WallTime has little more room
  const auto found = claim_of(claims, name);
  if (!found) return WallTime{};
  const double seconds = found->kind() == Kind::number ? found->number() : -1;
  if (!(seconds >= 0)) return denied("its claim " + core::quoted(name) + " is not a time");
  return WallTime{static_cast<std::int64_t>(std::min(seconds, kSecondsMost) * 1e9)};
}

// One text or several.
Texts texts_in(Value claims, const char* name) {
  const auto found = claim_of(claims, name);
  if (!found) return {};
  if (found->kind() == Kind::string) return {std::string(found->string())};
  Texts out;
  if (found->kind() == Kind::array)
    for (std::size_t i = 0; i < found->size(); ++i)
      if (found->element(i).kind() == Kind::string) out.emplace_back(found->element(i).string());
  return out;
}

Duration leeway_of(Duration given, Duration unset) {
  return given == Duration::zero() ? unset : std::max(given, Duration::zero());
}

core::Status check_times(Value claims, const Demands& demands, WallTime now) {
  TRY(const auto issued, time_in(claims, "iat"));
  TRY(const auto not_before, time_in(claims, "nbf"));
  TRY(auto end, time_in(claims, "exp"));
  const auto begin = std::max(issued, not_before);
  if (!begin.set() && !end.set()) return denied("it has none of the claims iat, nbf and exp");
  if (!end.set() && demands.id_token) return denied("it has no expiration time (exp)");
  if (!end.set()) end = begin + leeway_of(demands.expiration_leeway, kLeeway);
  const auto skew = leeway_of(demands.clock_skew, kSkew);
  if (end + skew <= now) return denied("it expired at " + core::format_rfc3339(end));
  if (now + skew + leeway_of(demands.not_before_leeway, Duration::zero()) < begin)
    return denied("it is not valid before " + core::format_rfc3339(begin));
  return core::ok_status();
}

core::Status check_claims(Value claims, const Demands& demands, WallTime now) {
  if (claims.kind() != Kind::object) return denied("it has no claims");
  if (const auto name = repeated_name(claims))
    return denied("it has the claim " + core::quoted(*name) + " twice");
  TRY(check_times(claims, demands, now));
  const auto subject = claim_of(claims, "sub");
  if (demands.id_token && (!subject || subject->kind() != Kind::string || subject->string().empty()))
    return denied("it has no subject (sub)");
  const auto issuer = texts_in(claims, "iss");
  if (!demands.issuers.empty() && (issuer.size() != 1 || !holds(demands.issuers, issuer.front())))
    return denied(issuer.empty() ? "it has no issuer (iss)"
                                 : "it was issued by " + listed(issuer) +
                                       ", which is not an issuer that the auth method allows");
  const auto audience = texts_in(claims, "aud");
  for (const auto& wanted : demands.audiences)
    if (std::none_of(audience.begin(), audience.end(), [&](const auto& one) { return holds(wanted, one); }))
      return denied(audience.empty()
                        ? "it has no audience (aud)"
                        : "its audience is " + listed(audience) + ", which the auth method does not allow");
  const auto nonce = texts_in(claims, "nonce");
  if (!demands.nonce.empty() && (nonce.size() != 1 || !net::secure::same_secret(nonce[0], demands.nonce)))
    return denied("its nonce does not match this login");
  return core::ok_status();
}

bool may_sign(const SigningKey& key, const Header& header) {
  return key.id.empty() || header.key_id.empty() || key.id == header.key_id;
}

}  // namespace

core::Result<SigningKeys> keys_in(std::string_view key_set) {
  TRY(const auto document, core::json::parse(key_set));
  const auto all = document.root().kind() == Kind::object ? document.root().find("keys") : Value::Found{};
  SigningKeys out;
  for (std::size_t i = 0; all.present && all.value.kind() == Kind::array && i < all.value.size(); ++i) {
    WebKey key;
    if (!core::decode(all.value.element(i), key).ok() || (!key.use.empty() && key.use != "sig")) continue;
    if (auto usable = key_of(key); usable.ok()) out.push_back({key.id, std::move(*usable)});
  }
  if (out.empty()) return core::invalid("the key set has no usable keys");
  return out;
}

Demands demands_of(const core::model::AuthConfig& config) {
  Demands out{.algorithms = config.algorithms,
              .issuers = config.issuers,
              .audiences = {},
              .expiration_leeway = config.expiration_leeway.value,
              .not_before_leeway = config.not_before_leeway.value,
              .clock_skew = config.clock_skew_leeway.value};
  if (!config.audiences.empty()) out.audiences.push_back(config.audiences);
  return out;
}

std::optional<std::string> repeated_name(Value claims) {
  const bool object = claims.kind() == Kind::object;
  if (!object && claims.kind() != Kind::array) return std::nullopt;
  std::set<std::string_view> names;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (object && !names.insert(claims.name(i)).second) return std::string(claims.name(i));
    if (auto inner = repeated_name(object ? claims.member(i) : claims.element(i))) return inner;
  }
  return std::nullopt;
}

bool has_signer(std::string_view token, const SigningKeys& keys) {
  const auto parts = net::secure::jwt_parts(token);
  const auto header = core::from_json<Header>(parts ? parts->header : "");
  return !header.ok() ||
         std::any_of(keys.begin(), keys.end(), [&](const auto& key) { return may_sign(key, *header); });
}

core::Result<std::string> verified_claims(std::string_view token, const SigningKeys& keys,
                                          const Demands& demands, WallTime now) {
  auto parts = net::secure::jwt_parts(token);
  const auto header = core::from_json<Header>(parts ? parts->header : "");
  if (!header.ok()) return denied("it is not a signed JSON Web Token");
  if (const auto name = repeated_name(core::json::parse(parts->header)->root()))
    return denied("its header has " + core::quoted(*name) + " twice");
  const auto& algorithms = demands.algorithms.empty() ? Texts{"RS256"} : demands.algorithms;
  if (!holds(algorithms, header->algorithm))
    return denied("it is signed with " + core::quoted(header->algorithm) + ", and the auth method allows " +
                  listed(algorithms));
  if (header->critical.given()) return denied("its header has unsupported critical extensions (crit)");
  const bool is_genuine = std::any_of(keys.begin(), keys.end(), [&](const SigningKey& key) {
    return may_sign(key, *header) &&
           key.key.signed_by(header->algorithm, parts->signed_text, parts->signature);
  });
  if (!is_genuine) return denied("no key of the auth method's provider has signed it");
  const auto claims = core::json::parse(parts->claims);
  if (!claims.ok()) return denied("its claims are not valid JSON");
  TRY(check_claims(claims->root(), demands, now));
  return std::move(parts->claims);
}

}  // namespace agent::sign_in
