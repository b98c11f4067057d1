// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/confirmation.h"

#include <catch2/catch.hpp>

#include "core/features/compose/decisions/checkouts.h"
#include "tests/unit/core/features/compose/translated_job.h"

using namespace core;

namespace {

std::string run_refusal(model::Job registered, model::Job next, bool by_hand, bool confirmed = false) {
  if (!by_hand) registered.ui.emplace().description = "11111111 Open the shop";
  const git::Order order{
      .source = "shop", .commit = {std::string(40, '2')}, .ns = "live", .confirmed = confirmed};
  const auto checked = git::check_confirmed(order, {}, registered, next, model::diff(&registered, next));
  return checked.ok() ? "" : checked.error().detail;
}

model::Job with_volumes(const std::string& services) {
  return test::translated_job("services: {" + services +
                              "}\nvolumes: {data: , rows: , kept: {name: shop_data}}");
}

}  // namespace

TEST_CASE("a push that would leave a service's data behind waits for the owner", "[git]") {
  const auto registered = with_volumes("db: {image: db, volumes: ['data:/db']}, web: {image: web}");
  const auto [services, line] = GENERATE(table<std::string, std::string>({
      {"db: {image: db, volumes: ['rows:/db']}", "db:/db changes from the volume shop_data to shop_rows"},
      {"pg: {image: db, volumes: ['rows:/db']}", "db:/db changes from the volume shop_data to shop_rows"},
      {"db: {image: db, volumes: ['rows:/db']}, web: {image: web, volumes: ['data:/old']}", "to shop_rows"},
      {"db: {image: db}", "db:/db changes from the volume shop_data to no volume"},
      {"db: {image: db, volumes: ['kept:/db']}", ""},
      {"pg: {image: db, volumes: ['data:/db']}", ""},
      {"db: {image: db, volumes: ['data:/new', 'rows:/more']}", ""},
      {"web: {image: web}", ""},
  }));
  CAPTURE(services);
  const auto said = run_refusal(registered, with_volumes(services), false);
  CHECK(said.empty() == line.empty());
  CHECK_THAT(said, Catch::Contains(line));
  CHECK((line.empty() || said.ends_with("nomad git deploy shop -confirm 22222222")));
  CHECK(run_refusal(registered, with_volumes(services), false, true).empty());
}

TEST_CASE("a push changes a project that was deployed by hand only with the owner's confirmation", "[git]") {
  const std::string file =
      "services: {web: {image: web, environment: {KEY: '${KEY}', PASSWORD: '${PASSWORD:-admin}'}}}";
  const auto registered = test::translated_job(file, {{"KEY", "long-key"}, {"PASSWORD", "long-password"}});
  auto next = registered;
  SECTION("its values are missing") {
    const auto said = run_refusal(registered, test::translated_job(file), true);
    CHECK_THAT(said, Catch::Contains("web changes in: KEY, PASSWORD\n") && !Catch::Contains("long-"));
    CHECK(run_refusal(registered, test::translated_job(file), false).empty());
    CHECK(run_refusal(registered, test::translated_job(file), true, true).empty());
  }
  SECTION("a stored value is another") {
    next.groups[0].tasks[0].attachments[0].revision = "other";
    CHECK_THAT(run_refusal(registered, next, true), Catch::Contains("web changes in: KEY\n"));
  }
  SECTION("its services are others") {
    CHECK_THAT(run_refusal(registered, test::translated_job("services: {dev: {image: web}}"), true),
               Catch::Contains("dev is added\n  web is removed"));
  }
  SECTION("it is from another file") {
    auto old = registered;
    compose::set_origins(old, {{.folder = "a:/shop", .history = "1 /", .file = "compose.prod.yaml"}});
    compose::set_origins(next, {{.folder = "b:/src", .history = "1 /"}});
    CHECK_THAT(run_refusal(old, next, true), Catch::Contains("its file compose.prod.yaml is not read"));
  }
  SECTION("only a build, a count and the owner of a file differ") {
    next.groups[0].count = 3;
    next.groups[0].tasks[0].pushed_image = "sha256:12";
    next.groups[0].tasks[0].config["image"] = {"\"web@sha256:12\""};
    next.groups[0].tasks[0].attachments[0].uid = 0;
    CHECK(run_refusal(registered, next, true).empty());
  }
}

TEST_CASE("a build that lacks a value takes no project over, and no advice replaces stored values", "[git]") {
  const test::MemoryFiles files{
      {"/src/compose.yaml",
       "services: {web: {build: {context: ., args: {A: '${A:-dev}', B: '${B}', C: plain}}}}"}};
  const auto project = compose::read_project({.working_directory = "/src", .stored = {{"B", "live"}}}, files);
  const auto job = test::translated_job("services: {web: {image: web}}");
  const auto checked =
      git::check_confirmed({}, git::inputs_of(project.value(), true), job, job, model::diff(&job, job));
  REQUIRE_FALSE(checked.ok());
  CHECK_THAT(checked.error().detail,
             Catch::Contains(":\n  web is built without a value for A\nThe run takes the stored values") &&
                 !Catch::Contains("import"));
}
