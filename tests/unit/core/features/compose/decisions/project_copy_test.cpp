// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/project_copy.h"

#include <catch2/catch.hpp>

#include "core/model/job/properties.h"
#include "tests/unit/core/features/compose/translated_job.h"

using namespace core;

namespace {

model::Job mounting(const std::string& project, const std::string& mount) {
  return test::translated_job("services: {db: {image: db, volumes: [" + mount + R"(]}}
volumes:
  bound: {driver_opts: {type: none, o: bind, device: /srv/orders}}
  share: {driver_opts: {type: nfs, o: addr=nas, device: ":/orders"}}
  memory: {driver_opts: {type: tmpfs, device: tmpfs}})",
                              {}, project);
}

}  // namespace

TEST_CASE("a copy of a project writes to no path that the original mounts", "[compose]") {
  const auto [theirs, own, is_refused] = GENERATE(table<std::string, std::string, bool>({
      {"'/srv/orders:/a'", "'/srv/orders:/a'", true},
      {"'/srv/orders:/a:ro'", "'/srv/orders/:/b'", true},
      {"'/srv/orders:/a'", "'/srv/orders/new:/a'", true},
      {"'/srv/orders:/a'", "{type: bind, source: /srv, target: /a}", true},
      {"'bound:/a'", "'bound:/a'", true},
      {"'share:/a'", "'share:/a'", true},
      {"'/srv/orders:/a'", "'/srv/orders:/a:ro'", false},
      {"'/srv/orders:/a'", "'/srv/orders-staging:/a'", false},
      {"'/:/host:ro'", "'/srv/staging:/a'", false},
      {"'memory:/a'", "'memory:/a'", false},
  }));
  CAPTURE(theirs, own);
  const auto original = mounting("shop", theirs);
  auto copy = mounting("staging", own);
  CHECK(compose::make_copy_of("shop", &original, nullptr, copy).ok() == !is_refused);
}

TEST_CASE("a new copy writes to no path of a node if the original's job is gone", "[compose]") {
  auto copy = mounting("staging", "'/srv/orders:/a'");
  const auto made = compose::make_copy_of("shop", nullptr, nullptr, copy);
  REQUIRE_FALSE(made.ok());
  CHECK_THAT(made.error().detail, Catch::Contains("would write to \"/srv/orders\" of shop itself"));
}

TEST_CASE("the nodes of a copy are told the paths of the original, also after it has gone", "[compose]") {
  const auto original = mounting("shop", "'/srv/orders:/a'");
  const auto paths_of = [](const model::Job& job) {
    const auto& meta = job.groups[0].tasks[0].meta;
    return meta.contains(model::kProtectedPathsMeta) ? meta.at(model::kProtectedPathsMeta) : "";
  };
  auto copy = mounting("staging", "'/srv/link:/a'"), later = copy;
  REQUIRE(compose::make_copy_of("shop", &original, nullptr, copy).ok());
  CHECK(paths_of(copy) == R"(["/srv/orders"])");
  REQUIRE(compose::make_copy_of("shop", nullptr, &copy, later).ok());
  CHECK(to_json(later) == to_json(copy));
  auto reader = mounting("staging", "'/srv/link:/a:ro'");
  REQUIRE(compose::make_copy_of("shop", &original, nullptr, reader).ok());
  CHECK(paths_of(reader) == "");
}
