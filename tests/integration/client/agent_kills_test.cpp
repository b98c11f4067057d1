// SPDX-License-Identifier: MPL-2.0
// An agent is killed again and again while tasks of three drivers start, run and end. AGENT_KILLS says how
// often.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <deque>
#include <random>
#include <thread>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;
using namespace std::chrono_literals;

namespace {

constexpr int kAtOnce = 20;  // tasks
constexpr int kLasting = 6;  // of them, run through all kills

// Task number n is the job "job-n". It notes its start, waits for a line in a pipe, and exits with a code of
// its own.
class Tasks {
 public:
  explicit Tasks(const DevNode& node)
      : node_(node), marker_("kills-" + std::to_string(node.agent.ports().http)) {}

  static std::string job(int n) { return "job-" + std::to_string(n); }
  static int exit_code(int n) { return n % 100; }
  int count() const { return count_; }

  int add() {
    const char* drivers[] = {"raw_exec", "exec", "raw_exec", "exec", "docker"};
    const auto script = "cd $NOMAD_ALLOC_DIR/data; echo began >>starts; mkfifo end; read line <end; exit " +
                        std::to_string(exit_code(count_)) + " # " + marker_;
    run_job(node_.agent, group_job(job(count_), "batch", shell_task("t", drivers[count_ % 5], script)));
    return count_++;
  }
  // Waits until the task has begun, and returns the path of its pipe.
  std::string pipe_of(int n) const {
    const bool begun = await([&] { return ::access((data_of(n) + "/end").c_str(), F_OK) == 0; }, 60s);
    if (!begun) FAIL(job(n) << " has not begun\n" << alloc_status(node_.agent, job(n)));
    return data_of(n) + "/end";
  }
  static void end(const std::string& pipe) {
    int file = -1;
    INFO(pipe);
    REQUIRE(await([&] { return (file = ::open(pipe.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC)) >= 0; }));
    CHECK(::write(file, "\n", 1) == 1);
    ::close(file);
  }
  std::string data_of(int n) const { return node_.dir(newest_alloc(node_.agent, job(n))) + "/alloc/data"; }
  int processes() const {
    return std::atoi(run({"pgrep", "-c", "-f", "^/bin/sh -c .*" + marker_}).out.c_str());
  }

 private:
  const DevNode& node_;
  std::string marker_;
  int count_ = 0;
};

}  // namespace

TEST_CASE("kills of the agent leave no orphan, start no task twice and lose no exit status",
          "[integration][tasks][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const char* asked = std::getenv("AGENT_KILLS");
  const int kills = asked == nullptr ? 20 : std::atoi(asked);
  DevNode node("gc_max_allocs = 100000\ncpu_total_compute = 10000\nmemory_total_mb = 10000", on.config());
  if (skipped(isolation_missing(node.agent))) return;
  std::mt19937 random(std::random_device{}());
  const auto kill_soon = [&] {
    std::this_thread::sleep_for(1ms * (random() % (2u << random() % 8)));  // up to 256 ms, mostly much less
    node.agent.signal(SIGKILL);
    node.agent.wait();
  };
  Tasks tasks(node);
  std::deque<int> running;
  while (tasks.count() < kAtOnce) running.push_back(tasks.add());
  for (int round = 0; round < kills; ++round) {
    const auto pipe = tasks.pipe_of(running[kLasting]);
    running.erase(running.begin() + kLasting);
    running.push_back(tasks.add());
    if (round % 2 == 0) Tasks::end(pipe);  // just before the kill
    kill_soon();
    if (round % 2 == 1) Tasks::end(pipe);  // while there is no agent
    node.agent.start();
    if (round % 5 == 4) {  // and while it starts
      kill_soon();
      node.agent.start();
    }
    REQUIRE(ready(node.agent));
  }
  std::vector<std::string> pipes;
  for (const int n : running) pipes.push_back(tasks.pipe_of(n));
  CHECK(await([&] { return tasks.processes() == kAtOnce; }));
  for (const auto& pipe : pipes) Tasks::end(pipe);

  for (int n = 0; n < tasks.count(); ++n) {
    const auto job = Tasks::job(n);
    const bool ended = reaches(node.agent, job, Tasks::exit_code(n) == 0 ? "complete" : "failed");
    const auto status = alloc_status(node.agent, job);
    INFO(status);
    REQUIRE(ended);
    const auto code = "Exit Code: " + std::to_string(Tasks::exit_code(n));
    CHECK_THAT(status, Contains(code + "\n") || Contains(code + ","));
    CHECK(text_of_file(tasks.data_of(n) + "/starts") == "began\n");
    CHECK(core::json::parse(node.agent.get("/v1/job/" + job + "/allocations").body).value().root().size() ==
          1);
  }
  CHECK(tasks.processes() == 0);
  CHECK(await([&] { return on.containers(node.agent, node.data) == 0; }));
  const auto open_files =
      "ls -l /proc/[0-9]*/fd 2>/dev/null | grep -c '" + node.data.path() + "/alloc/.*/logs'";
  CHECK(await([&] { return run({"sh", "-c", open_files}).out == "0\n"; }));  // no executor is left
}
