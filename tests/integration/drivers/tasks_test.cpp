// SPDX-License-Identifier: MPL-2.0
#include <signal.h>
#include <unistd.h>

#include <catch2/catch.hpp>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

constexpr const char* kConfig =
    "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nclient {\n  enabled = true\n  network_interface "
    "= \"lo\"\n"
    "  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n";

// A task with a child process in another session.
struct Running {
  Running() : agent({.arguments = {}, .config = kConfig, .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
    REQUIRE(agent.put("/v1/jobs", api_job("keeper", "setsid sleep 31536001 & while :; do sleep 1; done"))
                .status == 200);
    REQUIRE(await([&] {
      return client_status(agent, "keeper") == "running" && task_pid("keeper-marker") > 0 && child() > 0;
    }));
    task = task_pid("keeper-marker");
    fled = child();
  }
  static pid_t child() {
    return static_cast<pid_t>(std::atoi(run({"pgrep", "-n", "-f", "^sleep 31536001$"}).out.c_str()));
  }
  bool gone() const { return ::kill(task, 0) != 0 && ::kill(fled, 0) != 0; }

  Directory data;
  Agent agent;
  pid_t task = 0, fled = 0;
};

pid_t parent_of(pid_t pid) {
  std::ifstream stat("/proc/" + std::to_string(pid) + "/stat");
  std::string text;
  std::getline(stat, text);
  int parent = 0;
  std::sscanf(text.c_str() + text.rfind(')') + 1, " %*c %d", &parent);
  return parent;
}

}  // namespace

TEST_CASE("when a supervisor is killed nothing of its task runs on", "[integration][tasks]") {
  Running running;
  SECTION("and the agent that watches sees to it") { ::kill(parent_of(running.task), SIGKILL); }
  SECTION("and the agent that comes later sees to it") {
    running.agent.signal(SIGKILL);
    running.agent.wait();
    ::kill(parent_of(running.task), SIGKILL);
    running.agent.start();
  }
  CHECK(await([&] { return running.gone(); }, 15s));
}

TEST_CASE("an agent that lost its memory ends what it knows nothing of", "[integration][tasks]") {
  Running running;
  running.agent.signal(SIGKILL);
  running.agent.wait();
  REQUIRE(::kill(running.task, 0) == 0);
  for (const auto* suffix : {"", "-wal", "-shm"})
    std::filesystem::remove(running.data.path() + "/client/state.db" + suffix);
  running.agent.start();
  CHECK(await([&] { return running.gone(); }, 15s));
}

TEST_CASE("a raw_exec task of another user reaches its own directories, and no secrets of others",
          "[integration][tasks]") {
  if (skipped(::geteuid() == 0 ? "" : "tasks of other users need root")) return;
  DevNode node;
  const std::string secret = "template {\n data = \"horse\"\n destination = \"secrets/s\"\n}\n";
  run_job(node.agent, group_job("other", "service", shell_task("t", "raw_exec", "exec sleep 600", secret)));
  REQUIRE(reaches(node.agent, "other", "running"));
  const auto others = node.dir(newest_alloc(node.agent, "other")) + "/t/secrets/s";
  REQUIRE(text_of_file(others) == "horse");
  const auto output_of = [&](const std::string& job) {
    const auto script = "cat $NOMAD_SECRETS_DIR/s " + others +
                        " $NOMAD_ALLOC_DIR/../first/secrets/s; touch $NOMAD_TASK_DIR/x && echo +; true";
    run_job(node.agent, group_job(job, "batch",
                                  shell_task("first", "raw_exec", "true",
                                             secret + "lifecycle { hook = \"prestart\" }\n") +
                                      shell_task("t", "raw_exec", script, secret + "user = \"nobody\"\n")));
    REQUIRE(reaches(node.agent, job, "complete"));
    return text_of_file(node.dir(newest_alloc(node.agent, job)) + "/alloc/logs/t.stdout.0");
  };
  CHECK(output_of("barred").empty());  // the test has made data_dir, with mode 0700
  CHECK_THAT(node.agent.get("/v1/job/barred/allocations").body,
             Catch::Contains("it may not enter " + node.data.path() + " (allow it with chmod o+x"));
  std::filesystem::permissions(node.data.path(), std::filesystem::perms(0711));
  CHECK(output_of("guest") == "horse+\n");
  node.agent.remove("/v1/job/other");
}
