// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/client/services/catalog_syncer.h"

using namespace core::client::services;
using namespace std::chrono_literals;

namespace {

const core::Instant kStart{1h};
const core::Error kLost{core::Errc::unavailable, "no servers"};

Instance instance(const std::string& name, std::uint16_t port = 80) {
  Instance out;
  out.id = "_nomad-task-a1-main-" + name + "-http";
  out.alloc = {"a1"};
  out.name = name;
  out.address = "10.0.0.5";
  out.port = port;
  return out;
}

// Told all there is to tell.
CatalogSyncer begun() {
  CatalogSyncer syncer(kStart);
  REQUIRE(syncer.next(kStart));
  syncer.on_answered(core::ok_status(), kStart);
  return syncer;
}

}  // namespace

TEST_CASE("servers are told all at the start, then what changes", "[services][native]") {
  CatalogSyncer syncer(kStart);
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  const auto first = syncer.next(kStart);
  REQUIRE(first);
  CHECK(first->whole);
  CHECK(first->services.size() == 1);
  syncer.on_answered(core::ok_status(), kStart);
  CHECK_FALSE(syncer.next(kStart));

  syncer.set_wanted({"a1"}, {instance("admin")}, {});
  const auto second = syncer.next(kStart);
  REQUIRE(second);
  CHECK_FALSE(second->whole);
  CHECK(second->services.size() == 1);
  CHECK(second->removed == std::vector<std::string>{instance("page").id});
}

TEST_CASE("what servers were not told is told again, with all else", "[services][native]") {
  auto syncer = begun();
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  REQUIRE(syncer.next(kStart));
  syncer.on_answered(kLost, kStart);
  CHECK_FALSE(syncer.next(kStart));
  const auto again = syncer.next(kStart + 1s);
  REQUIRE(again);
  CHECK(again->whole);
  CHECK(again->services.size() == 1);
}

TEST_CASE("a service that changes while servers are being told is told again", "[services][native]") {
  auto syncer = begun();
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  REQUIRE(syncer.next(kStart));
  syncer.set_wanted({"a1"}, {instance("page", 81)}, {});
  syncer.on_answered(core::ok_status(), kStart);
  const auto next = syncer.next(kStart);
  REQUIRE(next);
  CHECK(next->services[0].port == 81);
}

TEST_CASE("while a task is still looked for, its services are neither told nor taken out",
          "[services][native]") {
  CatalogSyncer syncer(kStart);
  syncer.set_wanted({"a1"}, {}, {instance("page").id});
  CHECK_FALSE(syncer.next(kStart));
  syncer.set_wanted({"a1"}, {instance("page")}, {});
  const auto found = syncer.next(kStart);
  REQUIRE(found);
  CHECK(found->whole);
}

TEST_CASE("the services of a task that is not found again are removed while others are still looked for",
          "[services][native]") {
  CatalogSyncer syncer(kStart);
  syncer.set_wanted({"a1"}, {}, {instance("page").id});
  syncer.set_wanted({"a2"}, {}, {"other"});
  syncer.set_wanted({"a1"}, {}, {});
  const auto update = syncer.next(kStart);
  REQUIRE(update);
  CHECK_FALSE(update->whole);
  CHECK(update->removed == std::vector{instance("page").id});
}

TEST_CASE("everything is told every five minutes", "[services][native]") {
  auto syncer = begun();
  CHECK_FALSE(syncer.next(kStart + 299s));
  CHECK(syncer.next(kStart + 300s)->whole);
}
