// SPDX-License-Identifier: MPL-2.0
#include "core/vault/secret.h"

#include <catch2/catch.hpp>

using namespace core::vault;

TEST_CASE("where a store keeps versions, its part of the path is added", "[client][vault]") {
  const auto versioned = parse_mount(R"({"data":{"path":"secret/","type":"kv","options":{"version":"2"}}})");
  REQUIRE(versioned.ok());
  CHECK(path_in(*versioned, "secret/shop/db", false) == "secret/data/shop/db");
  CHECK(path_in(*versioned, "secret/data/shop/db", false) == "secret/data/shop/db");
  CHECK(path_in(*versioned, "secret/shop", true) == "secret/metadata/shop");
  const auto plain = parse_mount(R"({"data":{"path":"kv/","type":"kv","options":null}})");
  CHECK(path_in(*plain, "kv/shop", false) == "kv/shop");
  CHECK_FALSE(parse_mount("<html>").ok());
}

TEST_CASE("a secret is read with its lease, and again when half of that is over", "[client][vault]") {
  const auto leased = parse_secret(
      R"({"request_id":"r","lease_id":"database/creds/x/1","lease_duration":3600,"renewable":true,"data":{"username":"u"}})",
      {});
  REQUIRE(leased.ok());
  CHECK(leased->refresh == std::chrono::minutes(30));
  CHECK(leased->lease.renewable);
  CHECK(*leased->value.record()->find("LeaseID")->text() == "database/creds/x/1");
  // What is not understood is never shown: it may be the secret.
  const auto broken = parse_secret("correct-horse", {});
  REQUIRE_FALSE(broken.ok());
  CHECK(broken.error().detail.find("horse") == std::string::npos);
  CHECK(parse_list(R"({"data":{"keys":["b","a/"]}})")->size() == 2);
}

TEST_CASE("a secret without a lease is read again when it is about to change", "[client][vault]") {
  using namespace std::chrono_literals;
  const core::WallTime now{core::Duration(1'000'000s).count()};
  const auto again = [&](const std::string& lease, const std::string& data) {
    const auto secret =
        parse_secret(R"({"lease_id":"","lease_duration":)" + lease + R"(,"data":{)" + data + "}}", now);
    REQUIRE(secret.ok());
    return secret->refresh;
  };
  CHECK(again("0", R"("a":1)") == 0s);        // it does not say: as the node's settings want
  CHECK(again("2764800", R"("a":1)") == 0s);  // what KV version 1 says of each key
  CHECK(again("60", R"("a":1,"ttl":"1m")") == 30s);
  CHECK(again("0", R"("certificate":"x","expiration":1000800)") == 700s);
  CHECK(again("0", R"("username":"u","rotation_period":86400,"ttl":99)") == 100s);
  CHECK(again("0", R"("secret_id":"x","secret_id_ttl":80)") == 70s);
}
