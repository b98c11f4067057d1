// SPDX-License-Identifier: MPL-2.0
#include "agent/client/identities/secrets_dir.h"

#include <sys/stat.h>
#include <unistd.h>

#include <catch2/catch.hpp>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "agent/client/identities/token_file.h"
#include "agent/client/users.h"
#include "tests/support/builders.h"
#include "tests/support/temp_dir.h"

using namespace agent::client;

namespace {

struct stat info_of(const std::string& path) {
  struct stat info {};
  REQUIRE(::stat(path.c_str(), &info) == 0);
  return info;
}

uid_t user_of_isolated_tasks() { return ::geteuid() == 0 ? find_user("nobody")->uid : ::geteuid(); }

}  // namespace

TEST_CASE("secrets are closed to other users where the alloc_dir is not", "[client][secrets]") {
  const test::TempDir root;
  const AllocDir directory(root / "allocs", root / "control", core::AllocId{"a1"});
  REQUIRE(directory.build({"web"}).ok());
  const auto node = test::NodeBuilder(1).share();
  const auto alloc = test::AllocBuilder(test::JobBuilder().share(), node, 0).share();
  auto task = alloc->job->groups[0].tasks[0];
  TaskSpec spec{.id = {alloc->id, task.name},
                .run = 1,
                .alloc = alloc,
                .task = &task,
                .resources = {},
                .env = core::client::TaskEnv({.alloc = *alloc,
                                              .task = task,
                                              .node = *node,
                                              .region = "global",
                                              .alloc_dir = {},
                                              .task_dir = {},
                                              .secrets_dir = {}}),
                .dirs = directory.dirs_of("web")};
  net::uv::Loop loop;
  // A restarted agent builds the directory again.
  const auto start = [&](const std::string& driver, unsigned root_mode) {
    task.driver = driver;
    spec.own_root = driver != "raw_exec";
    REQUIRE(::chmod((root / "allocs").c_str(), root_mode) == 0);
    CHECK(close_secrets(loop, root / "allocs")(spec, {}) == nullptr);
    CHECK(directory.build({"web"}).ok());
  };
  const auto is_reserved = [](const std::string& path, uid_t user) {
    return (info_of(path).st_mode & 0777) == 0700 && info_of(path).st_uid == user;
  };
  SECTION("a closed alloc_dir is enough") {
    start("raw_exec", 0700);
    CHECK((info_of(spec.dirs.secrets).st_mode & 0777) == 0777);
  }
  SECTION("a task of the agent's user") {
    start("raw_exec", 0711);
    CHECK(is_reserved(spec.dirs.secrets, ::geteuid()));
    CHECK((info_of(spec.dirs.local).st_mode & 0777) == 0777);
  }
  SECTION("an isolated task") {
    start("exec", 0750);
    CHECK(is_reserved(spec.dirs.secrets, user_of_isolated_tasks()));
  }
  SECTION("a container, which may run as any user") {
    start("docker", 0755);
    CHECK(is_reserved(spec.dirs.task, ::geteuid()));
    CHECK((info_of(spec.dirs.secrets).st_mode & 0777) == 0777);
  }
  CHECK(directory.destroy().ok());
}

TEST_CASE("a token is private to the task's user, if the job names one", "[client][secrets]") {
  core::model::Task task;
  task.driver = GENERATE("exec", "java", "qemu", "docker");
  const bool root = ::geteuid() == 0;
  CHECK(token_owner(task)->mode == (root ? 0644U : 0600U));
  task.user = "nobody";
  const auto owner = token_owner(task);
  REQUIRE(owner.ok());
  CHECK(owner->mode == 0600U);
  CHECK(owner->uid.value_or(::geteuid()) == user_of_isolated_tasks());
}
