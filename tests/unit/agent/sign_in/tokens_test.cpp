// SPDX-License-Identifier: MPL-2.0
#include "agent/sign_in/tokens.h"

#include "tests/support/token_signer.h"

using namespace agent::sign_in;
using namespace std::chrono_literals;
using support::TokenSigner;

namespace {

constexpr core::WallTime kNow{1'800'000'000'000'000'000};
const std::string kValid = R"("iss":"https://id.example","aud":["nomad","other"],"exp":1800000100)";

struct Verifier {
  TokenSigner signer{"ES256"};
  SigningKeys keys = *keys_in("{\"keys\":[" + signer.web_key() + "]}");
  Demands demands{.algorithms = {"ES256"}, .issuers = {"https://id.example"}, .audiences = {{"nomad"}}};

  std::string refusal(const std::string& token) const {
    const auto claims = verified_claims(token, keys, demands, kNow);
    if (claims.ok()) return "";
    CHECK(claims.error().code == core::Errc::denied);
    const std::string_view begin = "the token is not accepted: ";
    CHECK(claims.error().detail.starts_with(begin));
    return claims.error().detail.substr(begin.size());
  }
  std::string refusal_of(const std::string& claims) const {
    return refusal(signer.token("{" + claims + "}"));
  }
};

}  // namespace

TEST_CASE("the claims of a valid token are returned as they are", "[sign-in]") {
  for (const auto algorithm : {"RS256", "PS256", "ES256", "EdDSA"}) {
    CAPTURE(algorithm);
    const TokenSigner signer(algorithm);
    const auto keys = keys_in("{\"keys\":[{\"kty\":\"oct\",\"k\":\"AA\"}," + signer.web_key() + "]}");
    REQUIRE(keys.ok());
    REQUIRE(keys->size() == 1);
    const auto claims =
        verified_claims(signer.token("{" + kValid + "}"), *keys, {.algorithms = {algorithm}}, kNow);
    REQUIRE(claims.ok());
    CHECK(*claims == "{" + kValid + "}");
  }
}

TEST_CASE("a token that is forged, expired or for others is refused in one sentence", "[sign-in]") {
  const Verifier v;
  CHECK(v.refusal_of(kValid).empty());
  CHECK(v.refusal("") == "it is not a signed JSON Web Token");
  CHECK(v.refusal("a.b.c") == "it is not a signed JSON Web Token");

  auto changed = v.signer.token("{" + kValid + "}");
  const auto claims_at = changed.find('.') + 1;
  changed.replace(claims_at, changed.rfind('.') - claims_at,
                  net::secure::url_base64("{" + kValid + R"(,"sub":"root"})"));
  CHECK(v.refusal(changed) == "no key of the auth method's provider has signed it");
  CHECK(v.refusal(TokenSigner("ES256").token("{" + kValid + "}")) ==
        "no key of the auth method's provider has signed it");
  CHECK(v.refusal(TokenSigner("RS256").token("{" + kValid + "}")) ==
        R"(it is signed with "RS256", and the auth method allows "ES256")");
  const auto unsigned_token =
      net::secure::url_base64(R"({"alg":"none"})") + "." + net::secure::url_base64("{" + kValid + "}") + ".";
  CHECK(v.refusal(unsigned_token) == R"(it is signed with "none", and the auth method allows "ES256")");

  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad","exp":1799990000)") ==
        "it expired at 2027-01-15T05:13:20Z");
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad","nbf":1800010000,"exp":1800020000)") ==
        "it is not valid before 2027-01-15T10:46:40Z");
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad")") ==
        "it has none of the claims iat, nbf and exp");
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad","exp":"never")") ==
        R"(its claim "exp" is not a time)");
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad","exp":-1)") ==
        R"(its claim "exp" is not a time)");
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad","nbf":0,"exp":1e300)").empty());
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":["shop","mail"],"exp":1800000100)") ==
        R"(its audience is "shop", "mail", which the auth method does not allow)");
  CHECK(v.refusal_of(R"("iss":"https://id.example","exp":1800000100)") == "it has no audience (aud)");
  CHECK(v.refusal_of(R"("iss":"https://evil.example","aud":"nomad","exp":1800000100)") ==
        R"(it was issued by "https://evil.example", which is not an issuer that the auth method allows)");
  // Names of claims are exact.
  CHECK(v.refusal_of(R"("ISS":"https://id.example","aud":"nomad","exp":1800000100)") ==
        "it has no issuer (iss)");
}

TEST_CASE("clocks may differ by the leeway of the method", "[sign-in]") {
  Verifier v;
  const auto ended = [](int seconds_ago) {
    return R"("iss":"https://id.example","aud":"nomad","exp":)" + std::to_string(1'800'000'000 - seconds_ago);
  };
  CHECK(v.refusal_of(ended(59)).empty());
  CHECK_FALSE(v.refusal_of(ended(60)).empty());
  v.demands.clock_skew = 10s;
  CHECK_FALSE(v.refusal_of(ended(10)).empty());
  CHECK(v.refusal_of(ended(9)).empty());
  v.demands.clock_skew = -1s;  // none at all
  CHECK_FALSE(v.refusal_of(ended(0)).empty());
  // Without "exp" a token ends some time after it was issued.
  const auto issued = [](int seconds_ago) {
    return R"("iss":"https://id.example","aud":"nomad","iat":)" + std::to_string(1'800'000'000 - seconds_ago);
  };
  CHECK(v.refusal_of(issued(149)).empty());
  CHECK_FALSE(v.refusal_of(issued(150)).empty());
  v.demands.expiration_leeway = 300s;
  CHECK(v.refusal_of(issued(299)).empty());
  // Only "exp": valid from now on, however long.
  CHECK(v.refusal_of(ended(-86400)).empty());
  v.demands.clock_skew = 60s;
  CHECK_FALSE(v.refusal_of(issued(-100)).empty());
  v.demands.not_before_leeway = 40s;
  CHECK(v.refusal_of(issued(-100)).empty());
}

TEST_CASE("an ID token needs exp and sub, and no token may repeat a claim", "[sign-in]") {
  Verifier v;
  CHECK(v.refusal_of(kValid + R"(,"sub":"ada","sub":"root")") == R"(it has the claim "sub" twice)");
  CHECK(v.refusal_of(kValid + R"(,"a":[{"team":"x","t\u0065am":"y"}])") ==
        R"(it has the claim "team" twice)");
  v.demands.id_token = true;
  CHECK(v.refusal_of(kValid + R"(,"sub":"ada")").empty());
  for (const auto* subject : {"", R"(,"sub":"")", R"(,"sub":7)"})
    CHECK(v.refusal_of(kValid + subject) == "it has no subject (sub)");
  CHECK(v.refusal_of(R"("iss":"https://id.example","aud":"nomad","iat":1800000000,"sub":"ada")") ==
        "it has no expiration time (exp)");
}
