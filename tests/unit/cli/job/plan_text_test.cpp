// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "cli/job/plan_text.h"

using namespace core::model;

namespace {

std::string shown(const JobDiff& diff) { return cli::diff_text(diff, false).text(false); }

FieldDiff field(DiffType type, const char* name, const char* old, const char* now,
                std::vector<std::string> annotations = {}) {
  return {.type = type, .name = name, .old = old, .now = now, .annotations = std::move(annotations)};
}
TaskDiff task(DiffType type, const char* name, const char* annotation) {
  TaskDiff out;
  out.type = type;
  out.name = name;
  if (*annotation != '\0') out.annotations = {annotation};
  return out;
}
GroupDiff group(DiffType type, const char* name) {
  GroupDiff out;
  out.type = type;
  out.name = name;
  return out;
}

}  // namespace

TEST_CASE("names stand behind the longest marker of their level", "[cli][plan]") {
  JobDiff job{.type = DiffType::edited,
              .id = {"shop"},
              .members = {field(DiffType::edited, "AllAtOnce", "false", "true")},
              .objects = {},
              .groups = {}};
  auto back = group(DiffType::deleted, "back");
  back.updates = {{"destroy", 3}};
  back.tasks = {task(DiffType::deleted, "api", "forces destroy")};
  auto front = group(DiffType::edited, "front");
  front.updates = {{"ignore", 2}, {"create", 3}};
  front.members = {field(DiffType::edited, "Count", "2", "5", {"forces create"})};
  auto web = task(DiffType::edited, "web", "forces create/destroy update");
  web.objects = {{.type = DiffType::edited,
                  .name = "Config",
                  .members = {field(DiffType::none, "args[0]", "-v", "-v"),
                              field(DiffType::edited, "image", "a:1", "a:2")},
                  .objects = {}}};
  front.tasks = {task(DiffType::added, "log", "forces create/destroy update"), web};
  job.groups = {back, front};
  CHECK(shown(job) == R"(+/- Job: "shop"
+/- AllAtOnce: "false" => "true"
-   Task Group: "back" (3 destroy)
    - Task: "api" (forces destroy)

+/- Task Group: "front" (3 create, 2 ignore)
  +/- Count: "2" => "5" (forces create)
  +   Task: "log" (forces create/destroy update)
  +/- Task: "web" (forces create/destroy update)
    +/- Config {
          args[0]: "-v"
      +/- image:   "a:1" => "a:2"
        }

)");
}

TEST_CASE("objects in objects are closed where they were opened", "[cli][plan]") {
  JobDiff job{.type = DiffType::edited,
              .id = {"shop"},
              .members = {},
              .objects = {},
              .groups = {group(DiffType::edited, "front")}};
  job.groups[0].objects = {{.type = DiffType::added,
                            .name = "Network",
                            .members = {field(DiffType::none, "Mode", "", "")},
                            .objects = {{.type = DiffType::added,
                                         .name = "Static Port",
                                         .members = {field(DiffType::added, "Value", "", "80")},
                                         .objects = {}}}}};
  job.groups[0].tasks = {task(DiffType::none, "web", "")};
  CHECK(shown(job) == R"(+/- Job: "shop"
+/- Task Group: "front"
  + Network {
      Mode: ""
    + Static Port {
      + Value: "80"
      }
    }
    Task: "web"

)");
}

TEST_CASE("markers, headings and effects have Nomad's colours", "[cli][plan]") {
  JobDiff job{.type = DiffType::edited, .id = {"shop"}, .members = {}, .objects = {}, .groups = {}};
  auto& front = job.groups.emplace_back(group(DiffType::added, "front"));
  front.updates = {{"create", 3}, {"ignore", 2}, {"in-place update", 1}};
  front.tasks = {task(DiffType::deleted, "web", "forces destroy")};
  CHECK(cli::diff_text(job, false).text(true) ==
        "\x1b[93m+/-\x1b[0m \x1b[1mJob: \"shop\"\x1b[0m\n"
        "\x1b[32m+\x1b[0m \x1b[1mTask Group: \"front\"\x1b[0m (\x1b[32m3 create\x1b[0m, 2 ignore, "
        "\x1b[36m1 in-place update\x1b[0m)\n"
        "  \x1b[31m-\x1b[0m \x1b[1mTask: \"web\"\x1b[0m (\x1b[31mforces destroy\x1b[0m)\n\n");
}

TEST_CASE("control characters in a diff are shown as escapes, also between colours", "[cli][plan]") {
  const JobDiff job{.type = DiffType::edited,
                    .id = {"a\x1b[2J"},
                    .members = {field(DiffType::added, "Meta[\r]", "", "\"x\"\n\\n\xc2\x9b")},
                    .objects = {},
                    .groups = {}};
  CHECK(cli::diff_text(job, false).text(true) ==
        "\x1b[93m+/-\x1b[0m \x1b[1mJob: \"a\\u001b[2J\"\x1b[0m\n"
        "\x1b[32m+\x1b[0m Meta[\\r]: \"\\\"x\\\"\\n\\\\n\\u009b\"\n");
  CHECK(cli::ColouredText().add("\x1b[2J\n", cli::Colour::red).trim().text(true) ==
        "\x1b[31m\\u001b[2J\x1b[0m");
}
