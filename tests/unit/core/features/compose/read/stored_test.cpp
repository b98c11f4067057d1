// SPDX-License-Identifier: MPL-2.0
// Values that the cluster stores for a project.
#include <catch2/catch.hpp>

#include "core/features/compose/read/env_file.h"
#include "tests/unit/core/features/compose/read/memory_files.h"

namespace {

using StoredTexts = std::map<std::string, std::string>;

test::MemoryFiles stored_shop(const std::string& service, const std::string& dot_env = "") {
  test::MemoryFiles out{{"/shop/compose.yaml", "services:\n  web: {image: app, " + service + "}\n"}};
  if (!dot_env.empty()) out.texts["/shop/.env"] = dot_env;
  return out;
}

core::compose::Project with_stored(const test::MemoryFiles& files, core::compose::ReadOptions options) {
  options.working_directory = "/shop";
  auto project = core::compose::read_project(options, files);
  INFO((project.ok() ? "" : project.error().detail));
  REQUIRE(project.ok());
  return std::move(*project);
}

// Also checks that each is treated as a secret.
StoredTexts secret_environment(const core::compose::Project& project) {
  StoredTexts out;
  for (const auto& one : project.root["services"]["web"]["environment"].children) {
    CHECK(one.source != core::compose::Source::file);
    out[one.key] = one.text;
  }
  return out;
}

}  // namespace

TEST_CASE("the shell wins over stored values, and so does .env unless they come first", "[compose]") {
  const bool first = GENERATE(false, true);
  const auto files = stored_shop("environment: [A, B, 'C=${C:?}', D, E]", "A=file\nB=file\nD=$B\nE=${C:?}\n");
  const auto project = with_stored(files, {.environment = {{"A", "shell"}},
                                           .stored = {{"A", "a"}, {"B", "b"}, {"C", "$A ${c"}},
                                           .stored_first = first});
  const std::string b = first ? "b" : "file";
  CHECK(secret_environment(project) ==
        StoredTexts{{"A", "shell"}, {"B", b}, {"C", "$A ${c"}, {"D", b}, {"E", "$A ${c"}});
  CHECK(project.warnings.empty());
}

TEST_CASE("stored values serve build arguments and secrets, also with --env-file", "[compose]") {
  auto files = stored_shop("build: {context: ., args: [A, B]}, secrets: [key]", "A=unread\n");
  files.texts["/shop/compose.yaml"] += "secrets: {key: {environment: A}}\n";
  files.texts["/shop/other.env"] = "B=other\n";
  const auto project = with_stored(files, {.env_files = {"other.env"}, .stored = {{"A", "a"}, {"B", "b"}}});
  CHECK(project.root["services"]["web"]["build"]["args"]["A"].text == "a");
  CHECK(project.root["services"]["web"]["build"]["args"]["B"].text == "other");
  CHECK(project.root["secrets"]["key"]["content"].text == "a");
  CHECK(project.root["secrets"]["key"]["content"].source == core::compose::Source::dot_env);
}

TEST_CASE("an env_file that names .env gets the stored values, also if it is absent", "[compose]") {
  auto files = stored_shop("env_file: [early.env, ./.env, late.env]");
  files.texts["/shop/early.env"] = "A=early\n";
  files.texts["/shop/late.env"] = "C=late\n";
  const StoredTexts stored{{"A", "$a"}, {"B", "b"}, {"C", "c"}}, all{{"A", "$a"}, {"B", "b"}, {"C", "late"}};
  CHECK_FALSE(core::compose::read_project({"/shop"}, files).ok());
  CHECK(secret_environment(with_stored(files, {.stored = stored})) == all);

  files.texts["/shop/.env"] = "B=file\n";
  CHECK(secret_environment(with_stored(files, {.stored = stored})).at("B") == "file");
  CHECK(secret_environment(with_stored(files, {.stored = stored, .stored_first = true})) == all);
}

TEST_CASE("another env_file gets no stored values, and is still required", "[compose]") {
  auto files = stored_shop("env_file: web/.env");
  CHECK_FALSE(
      core::compose::read_project({.working_directory = "/shop", .stored = {{"A", "a"}}}, files).ok());
  files.texts["/shop/web/.env"] = "B=file\n";
  CHECK(secret_environment(with_stored(files, {.stored = {{"A", "a"}}})) == StoredTexts{{"B", "file"}});
}

TEST_CASE("stored values choose neither the name nor the files nor the profiles", "[compose]") {
  auto files = stored_shop("env_file: .env", GENERATE("", "COMPOSE_PROFILES=${A:-none}\n"));
  files.texts["/shop/compose.yaml"] += "  debug: {image: app, profiles: [other]}\nname: ${A:-shop}\n";
  const StoredTexts stored{{"A", "other"},
                           {"COMPOSE_FILE", "other"},
                           {"COMPOSE_PROFILES", "other"},
                           {"COMPOSE_PROJECT_NAME", "other"}};
  const auto project = with_stored(files, {.stored = stored, .stored_first = GENERATE(false, true)});
  CHECK(project.name == "shop");
  CHECK(project.inactive.find("debug") != nullptr);
  CHECK_FALSE(secret_environment(project).contains("COMPOSE_FILE"));
}

TEST_CASE("the reader knows the name and the need for stored values before it has them", "[compose]") {
  const auto [service, dot_env, has, lacks] = GENERATE(table<std::string, std::string, bool, bool>({
      {"command: 'echo $$A ${COMPOSE_PROJECT_NAME}'", "A=1", false, false},
      {"command: '$A'", "A=1", true, false},
      {"command: '${A:-default}'", "", true, true},
      {"command: '${A:?}'", "", true, true},
      {"ports: ['${A}:x']", "", true, true},
      {"command: '$A'", "A=${B:?}", true, true},
      {"environment: [A]", "", true, true},
      {"env_file: .env, profiles: [inactive]", "A=1", true, true},
  }));
  CAPTURE(service, dot_env);
  const auto demand = core::compose::stored_demand({"/shop"}, stored_shop(service, dot_env));
  REQUIRE(demand.ok());
  CHECK(demand->project == "shop");
  CHECK(demand->has_variables == has);
  CHECK(demand->lacks_values == lacks);
}

TEST_CASE("a printed line of .env is read back as the same value", "[compose]") {
  std::string every_character;
  for (int c = 1; c < 128; ++c) every_character += static_cast<char>(c);
  const auto value =
      GENERATE_COPY(as<std::string>(), "", "plain", " a #b ", "$A ${B} $$", "\\", "\\\"", "'", "\\n\\$",
                    "\x01"
                    "7",
                    "one\r\ntwo\n", "Grüße", every_character);
  const auto text = core::compose::env_line("A", value) + "\n";
  const core::compose::Variables none;
  core::compose::Variables read;
  core::compose::Reading reading;
  REQUIRE(core::compose::parse_env_file({text, ".env"}, core::compose::lookup_in(none), read, reading).ok());
  CHECK(read.at("A").value == value);
  CHECK(reading.warnings.empty());
}
