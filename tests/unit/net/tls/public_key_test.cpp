// SPDX-License-Identifier: MPL-2.0
#include "net/tls/public_key.h"

#include "core/base/json.h"
#include "net/tls/signing_key.h"
#include "tests/support/token_signer.h"

using net::tls::PublicKey;
using support::TokenSigner;

TEST_CASE("a key verifies what it signed, and nothing else", "[tls][jwt]") {
  for (const std::string algorithm : {"RS256", "PS256", "ES256", "EdDSA"}) {
    CAPTURE(algorithm);
    const TokenSigner signer(algorithm), other(algorithm);
    const auto key = PublicKey::from_pem(signer.pem()), wrong = PublicKey::from_pem(other.pem());
    REQUIRE(key.ok());
    REQUIRE(wrong.ok());
    const auto signature = signer.sign("text");
    CHECK(key->signed_by(algorithm, "text", signature));
    CHECK_FALSE(key->signed_by(algorithm, "Text", signature));
    CHECK_FALSE(key->signed_by(algorithm, "text", signature.substr(1)));
    CHECK_FALSE(key->signed_by(algorithm, "text", ""));
    CHECK_FALSE(wrong->signed_by(algorithm, "text", signature));
    for (const auto other_algorithm :
         {"RS256", "RS512", "PS256", "ES256", "ES384", "EdDSA", "HS256", "none", ""})
      if (other_algorithm != algorithm) CHECK_FALSE(key->signed_by(other_algorithm, "text", signature));
  }
}

TEST_CASE("keys that are too short, of another kind or no keys are refused", "[tls][jwt]") {
  const auto refusal = [](const core::Result<PublicKey>& key) { return key.ok() ? "" : key.error().detail; };
  CHECK(refusal(PublicKey::from_pem(TokenSigner("RS256", "a", 1024).pem())) ==
        "RSA keys need at least 2048 bits");
  CHECK(refusal(PublicKey::from_pem("nonsense")).starts_with("no usable public key"));
  CHECK_FALSE(PublicKey::rsa("", "").ok());
  CHECK_FALSE(PublicKey::ec("P-256", "x", "y").ok());
  CHECK_FALSE(PublicKey::ec("P-999", std::string(32, 'x'), std::string(32, 'y')).ok());
  CHECK_FALSE(PublicKey::ed25519("short").ok());
}

TEST_CASE("a signing key signs as RS256, also after it was stored", "[tls][jwt]") {
  const auto made = net::tls::SigningKey::make();
  REQUIRE(made.ok());
  const auto open = PublicKey::rsa(made->modulus(), made->exponent());
  REQUIRE(open.ok());
  const auto stored = net::tls::SigningKey::from_der(made->to_der().value());
  REQUIRE(stored.ok());
  for (const auto* key : {&*made, &*stored}) {
    const auto signature = key->sign("text");
    REQUIRE(signature.ok());
    CHECK(open->signed_by("RS256", "text", *signature));
    CHECK_FALSE(open->signed_by("RS256", "other text", *signature));
  }
  CHECK(net::tls::SigningKey::from_der("not a key").error().code == core::Errc::corrupt);
  CHECK(net::tls::SigningKey::from_der("").error().code == core::Errc::corrupt);
}

TEST_CASE("an RSA signature without its leading zero is refused", "[tls][jwt]") {
  const TokenSigner signer("PS256");
  const auto key = PublicKey::from_pem(signer.pem());
  REQUIRE(key.ok());
  auto signature = signer.sign("text");
  while (signature.front() != '\0') signature = signer.sign("text");  // salted: one of 256 at least
  CHECK(key->signed_by("PS256", "text", signature));
  CHECK_FALSE(key->signed_by("PS256", "text", signature.substr(1)));
}
