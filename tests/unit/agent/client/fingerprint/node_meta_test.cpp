// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/node_meta.h"

#include <catch2/catch.hpp>

#include "store/env_posix.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;
using Texts = std::map<std::string, std::string>;

TEST_CASE("a node's metadata is that of its configuration with the changes that operators made", "[client]") {
  test::TempDir dir;
  store::PosixEnv env;
  const Texts configured{{"rack", "r1"}, {"disk", "ssd"}};
  {
    auto db = store::client_state::ClientDb::open(env, dir / "client");
    REQUIRE(db.ok());
    CHECK(load_meta(*db, configured)->merged() == configured);
    REQUIRE(store_meta(*db, configured, {{"rack", std::nullopt}, {"colour", "red"}, {"a", "b"}}).ok());
    const auto changed = store_meta(*db, configured, {{"a", std::nullopt}, {"disk", "hdd"}});
    REQUIRE(changed.ok());
    CHECK(changed->merged() == Texts{{"colour", "red"}, {"disk", "hdd"}});
    CHECK_FALSE(changed->changed.contains("a"));  // there is nothing that it would hide
    CHECK_FALSE(store_meta(*db, configured, {{"much", std::string(70'000, 'x')}}).ok());
  }
  auto db = store::client_state::ClientDb::open(env, dir / "client");
  REQUIRE(db.ok());
  CHECK(load_meta(*db, {{"rack", "r2"}, {"room", "3"}})->merged() ==
        Texts{{"colour", "red"}, {"disk", "hdd"}, {"room", "3"}});
}
