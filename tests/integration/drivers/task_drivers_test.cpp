// SPDX-License-Identifier: MPL-2.0
// The life of a task, the same with every driver. The tasks of all drivers go through each step together.
#include <catch2/catch.hpp>

#include <csignal>
#include <cstdlib>
#include <map>
#include <sstream>

#include "core/base/json_text.h"
#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/runtimes.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

constexpr long kMiB = 1 << 20;

// A driver, and two programs for it as the HCL of a task with 128 MB. The server listens on the port "http",
// prints "ready", and ends on SIGHUP. Its command line has "marked-<allocation>".
struct Row {
  std::string driver, server;
  std::string failing;                     // ends with exit code 3
  long memory_limit = 128 * kMiB;          // 0: none
  std::string greeting = "hello\n";        // empty: connections are only accepted
  std::string hung_up = "Exit Code: 7";    // how the server ends on SIGHUP
  std::string stopped = "Exit Code: 137";  // and when it is stopped: it ignores the first signal

  std::string failing_job() const { return driver + "-failing"; }
  bool in_container() const { return driver == "docker" || driver == "podman" || driver == "oci"; }
};

Row shell_row(const std::string& driver) {
  Row row{.driver = driver, .server = {}, .failing = {}};
  const auto running = [&](const std::string& script) {
    return std::string("config {\n") +
           (row.in_container() ? "image = \"busy:1\"\nports = [\"http\"]\n" : "") +
           "command = \"/bin/sh\"\nargs = [\"-c\", " + core::json::quoted(script) + "]\n}\n";
  };
  row.server = running(
      "trap '' INT TERM; trap 'exit 7' HUP; cd $NOMAD_TASK_DIR; echo hello >index.html; "
      "/bin/busybox httpd -f -p $NOMAD_PORT_http & echo ready; wait # marked-${NOMAD_ALLOC_ID}");
  row.failing = running("exit 3");
  if (driver == "raw_exec") row.memory_limit = 0;
  return row;
}

Row java_row() {
  const auto file = local_file("Main.class", java_class("Main", R"(
    import sun.misc.Signal;
    public class Main {
      public static void main(String[] words) throws Exception {
        if (words.length == 0) System.exit(3);
        Signal.handle(new Signal("HUP"), signal -> System.exit(7));
        Signal.handle(new Signal("INT"), signal -> {});
        var port = new java.net.ServerSocket(Integer.parseInt(words[0]));
        System.out.println("ready");
        for (;;)
          try (var asker = port.accept()) {
            asker.getInputStream().read(new byte[4096]);
            asker.getOutputStream().write("HTTP/1.0 200 OK\r\n\r\nhello\n".getBytes());
          } catch (java.io.IOException gone) {}
      }
    })"));
  const auto running = [&](const std::string& words) {
    return file +
           "config {\nclass = \"Main\"\nclass_path = \"local\"\njvm_options = [\"-Xint\", \"-Xmx16m\"]\nargs "
           "= [" +
           words + "]\n}\n";
  };
  return {.driver = "java",
          .server = running(R"("${NOMAD_PORT_http}", "marked-${NOMAD_ALLOC_ID}")"),
          .failing = running("")};
}

// The guest has no network stack, and signals are for the emulator.
Row qemu_row() {
  const auto running = [](const std::string& disk, const std::string& words) {
    return local_file("disk.img", disk) +
           "config {\nimage_path = \"local/disk.img\"\nport_map { http = 80 }\nargs = [\"-snapshot\", " +
           words + "]\n}\n";
  };
  return {.driver = "qemu",
          .server = running(waiting_disk(), R"("-name", "marked-${NOMAD_ALLOC_ID}")"),
          .failing = running(failing_disk(), R"("-device", "isa-debug-exit")"),
          .memory_limit = (128 + 32 + 256) * kMiB,
          .greeting = "",
          .hung_up = "Exit Code: 0",
          .stopped = "Exit Code: 0"};
}

std::string job_of(const std::string& id, const std::string& type, const Row& row,
                   const std::string& program) {
  auto job = group_job(id, type,
                       "network { port \"http\" {} }\ntask \"t\" {\ndriver = \"" + row.driver + "\"\n" +
                           program + "kill_timeout = \"" + (row.driver == "qemu" ? "20s" : "1s") +
                           "\"\nresources {\ncpu = 20\nmemory = 128\n}\n}");
  return job.replace(job.find("attempts = 0"), 12, "attempts = 1\n  delay = \"100ms\"");
}

// The memory limit of the process's control group, of either version.
long memory_limit_of(pid_t pid) {
  std::istringstream lines(text_of_file("/proc/" + std::to_string(pid) + "/cgroup"));
  for (std::string line; std::getline(lines, line);) {
    const auto path = line.substr(line.find(":/") + 1);
    const auto text = text_of_file(line.find(":memory:") != line.npos
                                       ? "/sys/fs/cgroup/memory" + path + "/memory.limit_in_bytes"
                                       : "/sys/fs/cgroup" + path + "/memory.max");
    if (!text.empty()) return std::atol(text.c_str());
  }
  return 0;
}

// The servers are jobs that are named like their drivers.
struct EveryDriver {
  explicit EveryDriver(const std::string& plugins)
      : agent({.arguments = {"-dev"},
               .config = plugins + "client { memory_total_mb = 10000 }\n",
               .data_dir = data.path(),
               .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  std::string story(const Row& row) const { return alloc_status(agent, row.driver); }
  std::string output(const Row& row) const {
    return agent.get("/v1/client/fs/cat/" + newest_alloc(agent, row.driver) + "?path=alloc/logs/t.stdout.0")
        .body;
  }
  // Waits until the server has been ready so often, and the node knows that it runs.
  bool began(const Row& row, int times) const {
    return await(
        [&] {
          const auto log = output(row);
          int found = 0;
          for (auto at = log.find("ready"); at != log.npos; at = log.find("ready", at + 1)) ++found;
          return found == times && memory_used(row);
        },
        60s);
  }
  bool memory_used(const Row& row) const {
    const auto stats = agent.get("/v1/client/allocation/" + newest_alloc(agent, row.driver) + "/stats").body;
    return stats.find("\"Tasks\":{\"t\"") != stats.npos && stats.find("\"RSS\":0,") > stats.find("\"Tasks\"");
  }
  // The server's process; 0 if there is none.
  pid_t process(const Row& row) const {
    return std::atoi(run({"pgrep", "-o", "-f", "marked-" + newest_alloc(agent, row.driver)}).out.c_str());
  }
  bool answers(const Row& row) const {
    const auto status = story(row);
    const auto address = status.substr(status.find("127.0.0.1:"), 15);
    const std::vector<std::string> curl{
        "curl", "-s", "-m", "1", "-w", "%{num_connects}", "http://" + address};
    return await([&] {
      return (row.in_container() ? shared_engine().within(curl) : run(curl)).out == row.greeting + "1";
    });
  }

  Directory data;
  Agent agent;
};

}  // namespace

TEST_CASE("every driver starts, limits, publishes, signals, restarts and kills a task, and finds it again",
          "[integration][tasks][docker][podman][java][qemu]") {
  ON_BOTH_BACK_ENDS(on);
  std::vector<Row> rows{shell_row("docker")};
  auto plugins = on.config();
  if (on.builtin()) {
    rows.push_back(shell_row("oci"));
  } else {
    rows.insert(rows.end(), {shell_row("raw_exec"), shell_row("exec")});
    if (const auto podman = shared_engine().start_podman();
        !skipped(podman.empty() ? "podman does not start here" : "")) {
      rows.push_back(shell_row("podman"));
      plugins += "plugin \"podman\" {\n config { endpoint = \"" + podman + "\" }\n}\n";
    }
    if (!skipped(without_java())) rows.push_back(java_row());
    if (!skipped(without_qemu())) rows.push_back(qemu_row());
  }
  EveryDriver node(plugins);
  auto& agent = node.agent;
  if (skipped(isolation_missing(agent))) return;

  for (const auto& row : rows) {
    run_job(agent, job_of(row.driver, "service", row, row.server));
    run_job(agent, job_of(row.failing_job(), "batch", row, row.failing));
  }
  std::map<std::string, pid_t> first;
  for (const auto& row : rows) {
    const bool began = node.began(row, 1) && reaches(agent, row.driver, "running");
    INFO(node.story(row) << node.output(row));
    REQUIRE(began);
    REQUIRE((first[row.driver] = node.process(row)) != 0);
    if (row.memory_limit > 0) CHECK(memory_limit_of(first[row.driver]) == row.memory_limit);
    CHECK(node.answers(row));
    CHECK(reaches(agent, row.failing_job(), "failed"));
    CHECK_THAT(alloc_status(agent, row.failing_job()),
               Contains("Exit Code: 3") && Contains("Total Restarts = 1"));
  }

  agent.signal(SIGKILL);
  agent.wait();
  agent.start();
  REQUIRE(ready(agent));
  for (const auto& row : rows) {
    CAPTURE(row.driver);
    REQUIRE(node.began(row, 1));
    CHECK(node.process(row) == first[row.driver]);
    CHECK(agent.cli({"alloc", "signal", "-s", "SIGHUP", newest_alloc(agent, row.driver)}).code == 0);
  }
  for (const auto& row : rows) {
    const bool again = node.began(row, 2);
    INFO(node.story(row) << node.output(row));
    REQUIRE(again);
    CHECK(await([&] { return node.story(row).find("Total Restarts = 1") != std::string::npos; }));
    CHECK_THAT(node.story(row), Contains(row.hung_up));
    CHECK(node.process(row) != first[row.driver]);
    CHECK(node.answers(row));
    CHECK(agent.cli({"job", "stop", "-detach", row.driver}).code == 0);
  }
  for (const auto& row : rows) {
    CHECK(reaches(agent, row.driver, "complete"));
    const auto story = node.story(row);
    CHECK_THAT(story.substr(story.find("Recent Events"), story.find("Killing") - story.find("Recent Events")),
               Contains(row.stopped));
    CHECK(node.process(row) == 0);
  }
}
