// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/secret_blocks.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"

using namespace core::client::hooks;

TEST_CASE("a secret block is read as a template without a file", "[client][secret]") {
  const auto job = test::JobBuilder()
                       .group("web")
                       .task("main")
                       .with([](core::model::Job& written) {
                         auto& task = written.groups[0].tasks[0];
                         task.templates.emplace_back().data = "the task's own";
                         task.secrets = {{"db", "vault", "kv/\"db", {{"engine", "kv_v2"}}, {}},
                                         {"app", "nomad", "shop/app", {{"namespace", "prod"}}, {}}};
                       })
                       .share();
  const auto alloc =
      with_secrets_as_templates(test::AllocBuilder(job, test::NodeBuilder(1).share()).build(), "main");
  const auto& templates = alloc->job->groups[0].tasks[0].templates;
  REQUIRE(templates.size() == 2);
  CHECK_THAT(templates[0].data, Catch::Contains(R"({{ with secret "kv/\"db" }}{{ toJSON .Data.data }})"));
  CHECK_THAT(templates[1].data, Catch::Contains(R"({{ with nomadVar "shop/app@prod" }}{{ toJSON .Items }})"));
}

TEST_CASE("the items of a secret become values to interpolate", "[client][secret]") {
  const auto values = secret_values(R"({"db": {"password": "a\"b", "port": 5432}})");
  REQUIRE(values.ok());
  CHECK(values->at("$secret.db.password") == "a\"b");
  CHECK(values->at("$secret.db.port") == "5432");
  CHECK(secret_values(R"({"db": null})").error().detail ==
        R"(secret "db" is empty, or config.engine does not match its secrets engine)");
  CHECK_THAT(secret_values(R"({"db": "hunter2"})").error().detail, !Catch::Contains("hunter2"));
}
