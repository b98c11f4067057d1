// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/scaling.h"

#include <catch2/catch.hpp>

#include "core/features/compose/job/stopping.h"
#include "tests/unit/core/features/compose/translated_job.h"

using namespace core;

namespace {

compose::Progress scalable_project() {
  return {test::translated_job(R"(services:
  web: {image: web, environment: {KEY: "${KEY}"}, depends_on: [db]}
  db: {image: db, ports: ["5432:5432"], volumes: ["data:/db"]}
  proxy: {image: proxy, network_mode: "service:web"}
  agent: {image: agent, deploy: {mode: global}}
  nightly: {image: web, x-schedule: "0 3 * * *"}
volumes: {data: })",
                               {{"KEY", "live"}})};
}

}  // namespace

TEST_CASE("scaling changes only the count", "[compose]") {
  const auto now = scalable_project();
  auto wanted = now.job;
  std::ranges::find(wanted.groups, "web", &model::TaskGroup::name)->count = 3;
  const auto scaled = compose::scale_groups(now, {{"web", 3}}, false);
  REQUIRE(scaled.ok());
  CHECK(to_json(scaled->job) == to_json(wanted));
  CHECK(scaled->services == std::set<std::string>{"web"});
}

TEST_CASE("scaling starts a stopped service, with what it depends on", "[compose]") {
  auto now = scalable_project();
  auto stopped = now.job;
  REQUIRE(compose::stop_groups(now, {"web", "proxy", "db"}, stopped).ok());
  now.job = stopped;
  const bool alone = GENERATE(false, true);
  const auto scaled = compose::scale_groups(now, {{"web", 2}}, alone);
  REQUIRE(scaled.ok());
  CHECK(scaled->job.group("web")->count == 2);
  CHECK(compose::stopped_count(*scaled->job.group("web")) == 0);
  CHECK(scaled->job.group("db")->count == (alone ? 0 : 1));
}

TEST_CASE("a service without a count of its own is not scaled", "[compose]") {
  const std::string service = GENERATE("proxy", "agent", "nightly", "db");
  const auto scaled = compose::scale_groups(scalable_project(), {{service, 2}}, false);
  REQUIRE_FALSE(scaled.ok());
  CHECK(scaled.error().detail.starts_with("Service " + service + " cannot be scaled"));
}
