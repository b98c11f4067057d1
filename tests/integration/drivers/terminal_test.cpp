// SPDX-License-Identifier: MPL-2.0
// What the usual commands print on a terminal of 80 columns.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <thread>

#include "tests/integration/harness/jobs.h"

using namespace integration;
using Catch::Contains;

namespace {

constexpr unsigned short kColumns = 80;

// Runs `nomad <arguments>` with stdout and stderr on a pseudo-terminal, and returns what it printed.
std::string on_terminal(const Agent& agent, const std::vector<std::string>& arguments) {
  const int master = ::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
  REQUIRE((master >= 0 && ::grantpt(master) == 0 && ::unlockpt(master) == 0));
  const std::string device = ::ptsname(master);
  const int held = ::open(device.c_str(), O_RDWR | O_NOCTTY | O_CLOEXEC);  // reading ends when it is closed
  const winsize size{.ws_row = 24, .ws_col = kColumns, .ws_xpixel = 0, .ws_ypixel = 0};
  REQUIRE(::ioctl(held, TIOCSWINSZ, &size) == 0);
  std::string text;
  std::thread reader([&] {
    char buffer[4096];
    for (ssize_t got = 0; (got = ::read(master, buffer, sizeof buffer)) > 0;)
      text.append(buffer, static_cast<std::size_t>(got));
  });
  auto command = nomad(arguments);
  command.insert(command.begin(), {"sh", "-c", "exec \"$@\" >\"$0\" 2>&1", device});
  run(command, {"NOMAD_ADDR=" + agent.address()});
  ::close(held);
  reader.join();
  ::close(master);
  std::erase(text, '\r');
  return text;
}

// Checks that the command prints `expected`, and no line that is too wide.
void fits(const Agent& agent, const std::vector<std::string>& arguments, const std::string& expected) {
  const auto text = on_terminal(agent, arguments);
  CAPTURE(arguments, text);
  CHECK_THAT(text, Contains(expected));
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const auto erased = line.rfind("\x1b[K");  // a line of progress replaces the one before
    CHECK(line.size() - (erased == line.npos ? 0 : erased + 3) <= kColumns);
  }
}

// A job with long names, canaries, several ports, and a setting that causes a warning.
std::string shop(const std::string& id, int version, int memory = 16) {
  return "job \"" + id + "\" {\n  meta { version = " + std::to_string(version) + R"( }
  group "storefront-and-checkout" {
    consul { namespace = "storefront" }
    update {
      canary           = 1
      auto_revert      = true
      min_healthy_time = "10ms"
    }
    task "webserver-for-the-customers" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
      service {
        name = "storefront"
        port = "http"
        provider = "nomad"
        tags = ["public", "production", "customers", "europe-west"]
      }
      resources {
        cpu    = 20
        memory = )" +
         std::to_string(memory) + R"(
        network {
          port "http" {}
          port "metrics" {}
          port "administration" {}
        }
      }
    }
  }
})";
}

std::string first_id(const Agent& agent, const std::string& target) {
  const auto answer = core::json::parse(agent.get(target).body);
  REQUIRE(answer.ok());
  const auto root = answer->root();
  return std::string(
      (root.kind() == core::json::Kind::array ? root.element(0) : root).find("ID").value.string());
}

}  // namespace

TEST_CASE("the usual commands fit a terminal of 80 columns", "[integration][cli]") {
  Directory data;
  Agent agent({.arguments = {"-dev", "-node=worker-17.rack-4.europe.example"},
               .config = "",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const std::string job = "customer-storefront-production";
  fits(agent, {"job", "validate", data.file("1.nomad", shop(job, 1))}, "has no effect");
  fits(agent, {"run", data.path() + "/1.nomad"}, "successful");
  fits(agent, {"job", "run", "-detach", data.file("2.nomad", shop(job, 2))}, "Evaluation ID");
  fits(agent, {"job", "run", "-detach", data.file("large.nomad", shop(job + "-large", 1, 100'000'000))},
       "Evaluation ID");
  fits(agent, {"job", "run", data.file("wrong.nomad", shop(job, 1, -1))}, "Error");
  REQUIRE(await([&] {
    return agent.get("/v1/job/" + job + "/deployment").body.find("requires manual promotion") !=
           std::string::npos;
  }));
  REQUIRE(await([&] {
    const auto body = agent.get("/v1/job/" + job + "/deployment").body;
    return body.find("\"HealthyAllocs\":1") != body.npos;
  }));
  const auto alloc = newest_alloc(agent, job), node = first_id(agent, "/v1/nodes");
  const auto deployment = first_id(agent, "/v1/job/" + job + "/deployment").substr(0, 8);

  fits(agent, {"status"}, job);
  fits(agent, {"status", job}, "Progress Deadline");
  fits(agent, {"status", "customer"}, "Prefix matched multiple jobs");
  fits(agent, {"job", "status", "-evals", job + "-large"}, "Placement Failure");
  fits(agent, {"job", "history", job}, "Version");
  fits(agent, {"job", "deployments", job}, deployment);
  fits(agent, {"deployment", "status", deployment}, "Canaries");
  fits(agent, {"alloc-status", alloc}, "administration:");
  fits(agent, {"alloc", "status", "-short", alloc}, "Last Event");
  fits(agent, {"alloc", "status", "-stats", alloc}, "Recent Events");
  fits(agent, {"alloc", "fs", alloc}, "webserver-for-the-customers");
  fits(agent, {"eval", "list"}, "Triggered By");
  fits(agent, {"eval", "status", first_id(agent, "/v1/job/" + job + "-large/evaluations")}, "TriggeredBy");
  fits(agent, {"node-status"}, "Eligibility");
  fits(agent, {"node", "status", "-self"}, "Allocated Resources");
  fits(agent, {"server-members"}, "Leader");
  fits(agent, {"server", "members", "-detailed"}, "region=global");
  fits(agent, {"operator", "raft", "list-peers"}, "leader");
  fits(agent, {"service", "list"}, "storefront");
  fits(agent, {"service", "info", "storefront"}, job);
  const std::string words =
      "what the people who sell to our customers in the shops of all of Europe run by day and night";
  REQUIRE(agent.cli({"namespace", "apply", "-description=" + words, "shops"}).code == 0);
  fits(agent, {"namespace", "status", "shops"}, "Europe");
  fits(agent, {"namespace", "list"}, "Europe");
  fits(agent, {"node", "pool", "info", "all"}, "Description");
  fits(agent, {"operator", "sql", "select id, node_id, eval_id from allocations"}, alloc);
  fits(agent, {"node", "eligibility", "-disable", node}, "ineligible");
  fits(agent, {"deployment", "promote", "-detach", deployment}, "Evaluation ID");

  fits(agent, {"status", "-address=unix://" + data.path() + "/absent.sock"}, "Error querying jobs");

  // In a pipe, the short spellings keep the columns of v0.1.2, and nothing is wrapped.
  CHECK_THAT(agent.cli({"status", job}).out, Contains("==> Allocations") && Contains(alloc));
  CHECK_THAT(agent.cli({"node-status"}).out, Contains(node) && !Contains("Eligibility"));
  CHECK_THAT(agent.cli({"deployment", "status", deployment}).out, Contains("Unhealthy  Progress Deadline"));
  fits(agent, {"stop", "-detach", job}, "-");
}
