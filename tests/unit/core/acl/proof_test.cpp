// SPDX-License-Identifier: MPL-2.0
#include "core/acl/proof.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::acl;

TEST_CASE("a proof names its server, and no token looks like one", "[acl][proof]") {
  CHECK(issuer_of(proof_text("1234", ServerId{"10.0.0.1:4647"})).value().text == "10.0.0.1:4647");
  for (const auto* other :
       {"", "proof.", "proof.1234", "eyJ.eyJ.c2ln", "6f1c2c1e-8a55-4d0b-9d55-0d6f6a1c2b3e"})
    CHECK_FALSE(issuer_of(other).has_value());
}

TEST_CASE("a proof is valid for one request to one node", "[acl][proof]") {
  const NodeId node{"n1"};
  const auto proven = scope_of(node, "PUT", "/signal", "HUP");
  CHECK(check_proof(proven, proven, false).ok());
  CHECK(check_proof(proven, proven, true).error().code == Errc::denied);
  for (const auto& other :
       {scope_of(NodeId{"n2"}, "PUT", "/signal", "HUP"), scope_of(node, "GET", "/signal", "HUP"),
        scope_of(node, "PUT", "/signal?x", "HUP"), scope_of(node, "PUT", "/signal", "KILL"),
        scope_of(node, "PUT", "/signalH", "UP")})
    CHECK_FALSE(check_proof(proven, other, false).ok());
}

TEST_CASE("a node never gets a token", "[acl][proof]") {
  const auto token = GENERATE("6f1c2c1e-8a55-4d0b-9d55-0d6f6a1c2b3e", "eyJ.eyJ.c2ln");
  CHECK(credential_for({.token = token, .checked = true, .on_server = true}) == Credential::proof);
  CHECK(credential_for({.token = token, .checked = true}) == Credential::by_server);
  CHECK(credential_for({.token = token, .on_server = true}) == Credential::none);
}

TEST_CASE("a proof is not passed on, the ticket for an allocation's data is", "[acl][proof]") {
  const auto proof = proof_text("1234", ServerId{"a"});
  CHECK(credential_for({.token = proof, .checked = true, .on_server = true}) == Credential::none);
  CHECK(credential_for({.token = "0123abcd", .on_server = true}) == Credential::unchanged);
}
