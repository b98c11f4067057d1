// SPDX-License-Identifier: MPL-2.0
#include "agent/server/keys/root_key.h"

#include <catch2/catch.hpp>

#include "core/base/text/base64.h"

using agent::server::OpenedKey;

namespace {

core::Result<std::string> checked(const OpenedKey& by, const std::string& token) {
  return net::secure::read_jwt(token, [&](const net::secure::JwtSignature& given) {
    return given.key_id == "k1" && by.signed_by(given);
  });
}

std::string public_half_of(const OpenedKey& key) {
  core::json::Writer w;
  key.encode_public(w, "k1");
  return w.take();
}

}  // namespace

TEST_CASE("a root key is the same after it was stored", "[server][secrets]") {
  const auto made = OpenedKey::make();
  REQUIRE(made.ok());
  const auto stored = OpenedKey::read(made->to_bytes().value());
  REQUIRE(stored.ok());
  CHECK(stored->for_variables() == made->for_variables());
  CHECK(checked(*stored, made->sign("k1", "{}").value()).value() == "{}");
  CHECK(public_half_of(*made) == public_half_of(*stored));
  CHECK(public_half_of(*made).find(R"("kty":"RSA","alg":"RS256","n":")") != std::string::npos);
  CHECK_FALSE(checked(*stored, OpenedKey::make()->sign("k1", "{}").value()).ok());
  CHECK(OpenedKey::read(made->to_bytes().value().substr(0, 40)).error().code == core::Errc::corrupt);
  CHECK_FALSE(OpenedKey::read("short").ok());
}

TEST_CASE("root keys of earlier releases still open variables and sign tokens", "[server][secrets]") {
  const auto old = OpenedKey::read(std::string(32, 'k'));
  REQUIRE(old.ok());
  // As they were signed before there were RSA keys.
  const std::string token =
      "eyJhbGciOiJFZERTQSIsImtpZCI6ImsxIiwidHlwIjoiSldUIn0.e30.VxHP-"
      "2W8EpYjCvRo4Wqoy3tv1wVCs8byltrzy_QZJmTJKr4a_PsX_Fk2p0OGezlxU12kCvYXwusU9QpQuAa8CA";
  CHECK(old->sign("k1", "{}").value() == token);
  CHECK(checked(*old, token).value() == "{}");
  CHECK(public_half_of(*old).find(R"("kty":"OKP","alg":"EdDSA","crv":"Ed25519","x":")") != std::string::npos);
  CHECK(old->to_bytes().value() == std::string(32, 'k'));
}
