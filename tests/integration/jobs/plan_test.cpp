// SPDX-License-Identifier: MPL-2.0
// `job plan`, and what else is printed otherwise on a terminal.
#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/secluded.h"

using namespace integration;
using Catch::Contains;

namespace {

// A server without clients.
struct Server {
  Server() {
    agent.start();
    REQUIRE(await([&] { return agent.get("/v1/jobs").status == 200; }));
  }
  Directory data;
  Agent agent{{.arguments = {},
               .config = without_consul() + "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n",
               .data_dir = data.path(),
               .ports = {}}};
};

// A dev agent whose node has 1000 MHz.
struct Dev {
  Dev() {
    agent.start();
    REQUIRE(ready(agent));
  }
  Directory data;
  Agent agent{{.arguments = {"-dev"},
               .config = "name = \"a\"\n" + without_consul() + only_raw_exec("  cpu_total_compute = 1000\n"),
               .data_dir = data.path(),
               .ports = {}}};
};

std::string with(std::string job, const std::string& lines) {
  return job.insert(job.find('\n') + 1, lines + "\n");
}

// What a command prints to a terminal, or else to a pipe. `setting` is one variable of the environment.
std::string printed(const Agent& agent, bool terminal, const std::string& setting,
                    const std::string& command) {
  const auto line =
      "env -u NO_COLOR -u NOMAD_CLI_NO_COLOR -u NOMAD_CLI_FORCE_COLOR NOMAD_ADDR=" + agent.address() + " " +
      setting + " " + nomad({})[0] + " " + command;
  return (terminal ? run({"script", "-qec", line, "/dev/null"}) : run({"sh", "-c", line})).out;
}

}  // namespace

TEST_CASE("a plan has the same exit codes as text, as JSON and through a template", "[plan]") {
  const Dev dev;
  const auto plan = [&](std::vector<std::string> flags, const std::string& job) {
    flags.insert(flags.begin(), {"job", "plan"});
    flags.emplace_back("-");
    return dev.agent.cli(std::move(flags), job);
  };
  REQUIRE(dev.agent.cli({"job", "run", "-detach", "-"}, sleeper("web")).code == 0);
  REQUIRE(await([&] { return client_status(dev.agent, "web") == "running"; }));
  for (const auto& flags :
       std::vector<std::vector<std::string>>{{}, {"-json-output"}, {"-t", "{{.Diff.ID}}"}}) {
    CAPTURE(flags);
    CHECK(plan(flags, sleeper("web")).code == 0);
    CHECK(plan(flags, sleeper("web", 2)).code == 1);
    const auto refused = plan(flags, sleeper("web", -1));
    CHECK(refused.code == 255);
    CHECK(refused.out.empty());
  }
  const auto data = core::json::parse(plan({"-json-output"}, sleeper("web", 2)).out);
  REQUIRE(data.ok());
  CHECK(data->root().find("Diff").value.find("Type").value.string() == "Edited");
  CHECK(plan({"-t", "{{.Annotations.DesiredTGUpdates.g.Place}}"}, sleeper("web", 3)).out == "2\n");
  CHECK(plan({"-json", "-t", "{{.Diff.Type}}"}, api_job("other", "sleep 1")).out == "Added\n");
  const auto both = plan({"-json-output", "-t", "x"}, sleeper("web"));
  CHECK(both.code == 255);
  CHECK(both.err == "Both -json-output and -t formatting are not allowed\n");
  CHECK(plan({"-t", "{{"}, sleeper("web")).code == 255);
  CHECK(plan({"-no-such-flag"}, sleeper("web")).code == 255);
}

TEST_CASE("a plan says what would help the allocations that find no place", "[plan]") {
  const Dev dev;
  const auto plan = [&](const std::string& job) { return dev.agent.cli({"job", "plan", "-"}, job); };
  auto large = sleeper("web", 3);
  large.replace(large.find("cpu = 20"), 8, "cpu = 400");
  CHECK_THAT(plan(large).out, Contains("\n    Would help: 200 MHz more on node \"a\"\n"));
  const auto constrained = [&](const std::string& operand, const std::string& value) {
    return plan(with(sleeper("web"), "constraint {\n attribute = \"${meta.rack}\"\n operator = \"" + operand +
                                         "\"\n value = \"" + value + "\"\n}"));
  };
  CHECK_THAT(constrained("=", "r1").out,
             Contains("Would help: to leave out the constraint \"${meta.rack} = r1\""));
  CHECK_THAT(constrained("version", ">= 1.x").err, Contains("Version constraint is invalid: \">= 1.x\""));
  CHECK_THAT(plan(sleeper("web")).out,
             Contains("All tasks successfully allocated") && !Contains("Would help"));
}

TEST_CASE("plans and diffs of versions are in colours on a terminal, unless that is turned off", "[plan]") {
  const Server server;
  const auto& agent = server.agent;
  const auto changed = with(sleeper("web"), "meta {\n note = \"\\u001b[2J\"\n}");
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, sleeper("web")).code == 0);
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, changed).code == 0);
  const Directory folder;
  const auto file = folder.file("web.nomad", sleeper("web"));
  for (const auto& [command, word] :
       {std::pair<std::string, std::string>{"job plan", file}, {"job history -p", "web"}}) {
    CAPTURE(command);
    const auto shown = [&, start = command, end = word](bool terminal, const char* setting,
                                                        const char* flag) {
      const auto out = printed(agent, terminal, setting, start + " " + flag + " " + end);
      if (out.find('\x1b') == out.npos)
        return out.find("+/- Job: \"web\"") != out.npos ? std::string("plain") : out;
      const auto has = [&](const char* part) { return out.find(part) != out.npos; };
      return has("\x1b[93m+/-\x1b[0m \x1b[1mJob: \"web\"\x1b[0m") && has("Meta[note]: \"\\u001b[2J\"") &&
                     !has("\x1b[2J")
                 ? std::string("coloured")
                 : out;
    };
    CHECK(shown(true, "", "") == "coloured");
    CHECK(shown(true, "", "-no-color") == "plain");
    CHECK(shown(true, "NO_COLOR=1", "") == "plain");
    CHECK(shown(true, "NOMAD_CLI_NO_COLOR=1", "") == "plain");
    CHECK(shown(false, "", "") == "plain");
    CHECK(shown(false, "NO_COLOR=1", "-force-color") == "coloured");
    CHECK(shown(false, "NOMAD_CLI_FORCE_COLOR=1", "") == "coloured");
  }
}

TEST_CASE("plan and status show three launches of a periodic job", "[plan][periodic]") {
  const Server server;
  const auto& agent = server.agent;
  const auto periodic = [](const std::string& lines) {
    return with(command_job("tick", "true"), "periodic {\n" + lines + "\n}");
  };
  const auto rare = periodic("cron = \"0 0 1 1 * 2090-2099\"");
  CHECK_THAT(
      agent.cli({"job", "plan", "-"}, rare).out,
      Contains("- Next launches: 2090-01-01T00:00:00Z, 2091-01-01T00:00:00Z, 2092-01-01T00:00:00Z.\n"));
  REQUIRE(agent.cli({"job", "run", "-"}, rare).code == 0);
  CHECK_THAT(agent.cli({"job", "status", "tick"}).out,
             Contains("Next Periodic Launch = 2090-01-01T00:00:00Z") &&
                 Contains("Later Launches       = 2091-01-01T00:00:00Z, 2092-01-01T00:00:00Z\n"));
  const auto at = [&](const std::string& time, const std::string& job) {
    return agent.cli({"job", "plan", "-at", time, "-"}, job);
  };
  CHECK_THAT(
      at("2030-01-01T02:00:00+01:00", periodic("cron = \"@every 8h\"\ntime_zone = \"Asia/Tokyo\"")).out,
      Contains("- Next launches after 2030-01-01T01:00:00Z: 2030-01-01T08:00:00Z, 2030-01-01T16:00:00Z, "
               "2030-01-02T00:00:00Z.\n") &&
          Contains("periodic time_zone has no effect"));
  CHECK_THAT(at("tomorrow", rare).err, Contains("-at needs a time like"));
  CHECK_THAT(at("2030-01-01T00:00:00Z", sleeper("web")).err,
             Contains("-at can be used only with jobs that are periodic"));
}

TEST_CASE("on a terminal the progress of a deployment is one line that is overwritten", "[deployment]") {
  const Dev dev;
  const Directory folder;
  const auto job = [&](const std::string& id) {
    return folder.file(id + ".nomad", with(sleeper(id), "update { min_healthy_time = \"100ms\" }"));
  };
  CHECK_THAT(printed(dev.agent, true, "", "job run " + job("web")),
             Contains("\r\x1b[K    g: 1 of 1 healthy\r\n"));
  CHECK_THAT(printed(dev.agent, false, "", "job run " + job("api")),
             Contains("\n    g: 1 of 1 healthy\n") && !Contains("\x1b"));
}
