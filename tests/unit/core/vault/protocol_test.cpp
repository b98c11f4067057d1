// SPDX-License-Identifier: MPL-2.0
#include "core/vault/protocol.h"

#include <catch2/catch.hpp>

#include "core/vault/token.h"

using namespace core;
using namespace core::vault;

TEST_CASE("Vault's statuses say whether a retry may succeed", "[vault]") {
  CHECK(*response_body(204, "") == "null");
  CHECK(response_body(403, R"({"errors":["a","b"]})").error() == Error{Errc::denied, "Vault: a, b"});
  CHECK(response_body(400, "<html>").error() == Error{Errc::invalid, "Vault: status 400"});
  CHECK(response_body(404, "").error().code == Errc::not_found);
  for (const int status : {304, 412, 429, 473, 500, 503})
    CHECK(response_body(status, "").error().code == Errc::unavailable);
}

TEST_CASE("a redirect is followed, but not in circles and not out of TLS", "[vault]") {
  CHECK(*redirect_target("https://a:8200/v1/x", "https://b:8200/v1/x", 0) == "https://b:8200/v1/x");
  CHECK(*redirect_target("http://a/v1/x", "http://b/v1/x", 2) == "http://b/v1/x");
  CHECK(*redirect_target("https://a/v1//x", "/v1/x", 0) == "https://a/v1/x");
  CHECK(redirect_target("https://a/v1/x", "https://b/v1/x", 3).error().code == Errc::unavailable);
  CHECK(redirect_target("https://a/v1/x", "http://b/v1/x", 0).error().code == Errc::unavailable);
  CHECK_FALSE(redirect_target("https://a/v1/x", "", 0).ok());
}

TEST_CASE("a token lookup gives the time that is left, and the first lease", "[vault]") {
  const auto found = parse_lookup(R"({"data":{"id":"s.1","renewable":true,"ttl":90,"creation_ttl":3600}})");
  CHECK((found->renewable && found->left == 90s && found->first_lease == 1h));
  CHECK(parse_grant("correct-horse").error().detail.find("horse") == std::string::npos);
}
