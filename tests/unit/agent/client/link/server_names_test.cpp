// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/server_names.h"

#include <catch2/catch.hpp>

#include <algorithm>

#include "tests/support/test_loop.h"

using agent::client::ServerNames;
using net::uv::Address;
using support::TestLoop;

namespace {

bool holds(const std::vector<Address>& addresses, const Address& wanted) {
  return std::find(addresses.begin(), addresses.end(), wanted) != addresses.end();
}

}  // namespace

TEST_CASE("numeric servers are known at once, each counted once", "[client][names]") {
  TestLoop t;
  ServerNames names(t.loop, {});
  REQUIRE(names.set({"127.0.0.1:5000", "127.0.0.2", "[::1]:5000", "127.0.0.1:5000"}).ok());
  CHECK_FALSE(names.looking());
  CHECK(names.addresses() == std::vector<Address>{{"127.0.0.1", 5000}, {"127.0.0.2", 4647}, {"::1", 5000}});
}

TEST_CASE("a name is looked up and counts with its addresses", "[client][names]") {
  TestLoop t;
  ServerNames names(t.loop, {});
  REQUIRE(names.set({"localhost:5000"}).ok());
  CHECK(names.looking());
  CHECK(names.addresses().empty());
  names.on_known([&] { t.stop(); });
  t.run();
  CHECK_FALSE(names.looking());
  CHECK((holds(names.addresses(), {"127.0.0.1", 5000}) || holds(names.addresses(), {"::1", 5000})));
}

TEST_CASE("a name that cannot be looked up is given up for now, the others count", "[client][names]") {
  TestLoop t;
  ServerNames names(t.loop, {});
  REQUIRE(names.set({"no-such-host.invalid"}).ok());
  names.on_known([&] { t.stop(); });
  t.run();
  CHECK_FALSE(names.looking());
  CHECK(names.addresses().empty());
  REQUIRE(names.set({"no-such-host.invalid", "127.0.0.1:5000"}).ok());
  CHECK_FALSE(names.looking());
  CHECK(names.addresses() == std::vector<Address>{{"127.0.0.1", 5000}});
}

TEST_CASE("a list with a mistake changes nothing; a new one replaces all, also while names are looked up",
          "[client][names]") {
  TestLoop t;
  ServerNames names(t.loop, {});
  REQUIRE(names.set({"localhost:5000"}).ok());
  CHECK(names.set({"127.0.0.1:5000", "127.0.0.1:many"}).error().code == core::Errc::invalid);
  CHECK(names.looking());
  bool known = false;
  names.on_known([&] { known = true; });
  REQUIRE(names.set({"127.0.0.1:6000"}).ok());
  CHECK(known);
  CHECK(names.addresses() == std::vector<Address>{{"127.0.0.1", 6000}});
}

TEST_CASE("a change counts once every name has an address, and not at all if one has none",
          "[client][names]") {
  TestLoop t;
  ServerNames names(t.loop, {});
  REQUIRE(names.set({"127.0.0.1:5000"}).ok());
  core::Status changed = core::ok_status();
  const auto change = [&](const std::vector<std::string>& texts) {
    names.change(texts, [&](core::Status status) {
      changed = std::move(status);
      t.stop();
    });
    CHECK(names.addresses() == std::vector<Address>{{"127.0.0.1", 5000}});
    t.run();
    return changed.ok();
  };
  const std::string unknown(300, 'x');  // too long for a name, so no name server is asked
  CHECK_FALSE(change({"127.0.0.1:6000", unknown}));
  CHECK(changed.error().code == core::Errc::invalid);
  CHECK_THAT(changed.error().detail, Catch::Contains(unknown));
  CHECK_FALSE(change({"127.0.0.1:many"}));
  CHECK_FALSE(change({"127.0.0.1:0"}));
  CHECK(names.addresses() == std::vector<Address>{{"127.0.0.1", 5000}});
  CHECK(change({"localhost:6000", "[::1]:7000"}));
  CHECK_FALSE(names.looking());
  CHECK((holds(names.addresses(), {"127.0.0.1", 6000}) || holds(names.addresses(), {"::1", 6000})));
  CHECK(holds(names.addresses(), {"::1", 7000}));
}

TEST_CASE("of two changes at a time the later counts, and the first is told", "[client][names]") {
  TestLoop t;
  ServerNames names(t.loop, {});
  std::vector<bool> told;
  const auto tell = [&](const core::Status& status) {
    told.push_back(status.ok());
    if (told.size() == 2) t.stop();
  };
  names.change({"localhost:5000"}, tell);
  names.change({"127.0.0.1:6000"}, tell);
  t.run();
  CHECK(std::count(told.begin(), told.end(), true) == 1);
  CHECK(names.addresses() == std::vector<Address>{{"127.0.0.1", 6000}});
}
