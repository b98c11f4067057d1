// SPDX-License-Identifier: MPL-2.0
// Deployments on a real agent.
#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

// `update`: settings for the update block, in addition to the times, which are short.
std::string web_job(const std::string& command, const std::string& update, bool everywhere = false) {
  return std::string("job \"web\" {\n  datacenters = [\"dc1\"]\n") +
         (everywhere ? "  type = \"system\"\n  group \"g\" {\n"
                     : "  group \"g\" {\n    count = 2\n    reschedule {\n      attempts = 0\n      "
                       "unlimited = false\n    }\n") +
         "    restart { attempts = 0 }\n"
         "    update {\n      min_healthy_time = \"500ms\"\n      healthy_deadline = \"20s\"\n      "
         "progress_deadline "
         "= \"40s\"\n      " +
         update +
         "\n    }\n"
         "    task \"t\" {\n      driver = \"raw_exec\"\n      config {\n        command = \"/bin/sh\"\n     "
         "   args = "
         "[\"-c\", \"" +
         command +
         "\"]\n      }\n"
         "      resources { memory = 16 }\n    }\n  }\n}\n";
}

struct Dev {
  Dev() : agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(await([&] { return ready(agent); }));
  }
  std::string of_job(const std::string& format) const {
    return agent.cli({"job", "inspect", "-t", format, "web"}).out;
  }
  std::string latest(const std::string& format) const {
    return agent.cli({"job", "deployments", "-latest", "-t", format, "web"}).out;
  }
  // The versions of the running allocations: "0 0 1\n".
  std::string versions() const {
    return agent.sql(
        "SELECT group_concat(job_version, ' ') FROM (SELECT job_version FROM alloc WHERE desired_status = "
        "'run' AND "
        "client_status = 'running' ORDER BY job_version)");
  }
  Directory data;
  Agent agent;
};

}  // namespace

TEST_CASE("a version that does not run is reverted by itself, and half of the older one runs on meanwhile",
          "[deployment]") {
  Dev dev;
  const auto first = dev.agent.cli({"job", "run", "-"}, web_job("exec sleep 600", "auto_revert = true"));
  INFO(first.out + first.err);
  REQUIRE(first.code == 0);
  CHECK(first.out.find("finished with status \"successful\"") != std::string::npos);
  CHECK(dev.of_job("{{.Stable}}") == "true\n");

  const auto bad = dev.agent.cli({"job", "run", "-"}, web_job("exit 1", "auto_revert = true"));
  INFO(bad.out + bad.err);
  CHECK(bad.code == 1);
  CHECK(bad.out.find("Failed due to unhealthy allocations - rolling back to job version 0") !=
        std::string::npos);
  CHECK(await([&] { return dev.latest("{{.JobVersion}} {{.Status}}") == "2 successful\n"; }));
  CHECK(await([&] { return dev.versions() == "2 2\n"; }));
  CHECK(dev.agent.cli({"deployment", "list"}).out.find("cancelled") == std::string::npos);
  const auto status = dev.agent.cli({"job", "status", "web"}).out;
  CHECK(status.find("Latest Deployment") != std::string::npos);
}

TEST_CASE("a canary runs beside the others until it is promoted", "[deployment]") {
  Dev dev;
  REQUIRE(dev.agent.cli({"job", "run", "-"}, web_job("exec sleep 600", "canary = 1")).code == 0);
  REQUIRE(dev.agent.cli({"job", "run", "-detach", "-"}, web_job("exec sleep 601", "canary = 1")).code == 0);
  CHECK(await([&] { return dev.versions() == "0 0 1\n"; }));
  CHECK(await([&] { return dev.latest("{{range .TaskGroups}}{{.HealthyAllocs}}{{end}}") == "1\n"; }));
  CHECK(dev.latest("{{.StatusDescription}}") == "Deployment is running but requires manual promotion\n");

  const auto promoted = dev.agent.cli({"job", "promote", "web"});
  INFO(promoted.out + promoted.err);
  CHECK(promoted.code == 0);
  CHECK(await([&] { return dev.versions() == "1 1\n"; }));
  const auto again = dev.agent.cli({"job", "promote", "web"});
  CHECK(again.code == 1);
  CHECK(again.err.find("can't promote terminal deployment") != std::string::npos);
}

TEST_CASE("a healthy canary is promoted by itself if the job says so", "[deployment]") {
  Dev dev;
  const std::string update = "canary = 1\n      auto_promote = true";
  REQUIRE(dev.agent.cli({"job", "run", "-"}, web_job("exec sleep 600", update)).code == 0);
  REQUIRE(dev.agent.cli({"job", "run", "-"}, web_job("exec sleep 601", update)).code == 0);
  CHECK(dev.latest("{{.Status}} {{range .TaskGroups}}{{.DesiredCanaries}} {{.Promoted}}{{end}}") ==
        "successful 1 true\n");
  CHECK(await([&] { return dev.versions() == "1 1\n"; }));
}

TEST_CASE("a canary that fails after it was healthy is replaced", "[deployment]") {
  Dev dev;
  const auto rescheduling = [](const std::string& command) {
    auto job = web_job(command, "canary = 1");
    const std::string never = "attempts = 0\n      unlimited = false";
    return job.replace(job.find(never), never.size(), "delay = \"5s\"");
  };
  REQUIRE(dev.agent.cli({"job", "run", "-"}, rescheduling("exec sleep 600")).code == 0);
  REQUIRE(dev.agent.cli({"job", "run", "-detach", "-"}, rescheduling("exec sleep 601")).code == 0);
  REQUIRE(await([&] {
    return dev.latest("{{.JobVersion}} {{range .TaskGroups}}{{.HealthyAllocs}}{{end}}") == "1 1\n";
  }));

  const auto canary = newest_alloc(dev.agent, "web");
  REQUIRE(dev.agent.cli({"alloc", "signal", "-s", "SIGKILL", canary}).code == 0);
  CHECK(await([&] { return newest_alloc(dev.agent, "web") != canary && dev.versions() == "0 0 1\n"; }));
  CHECK(dev.latest("{{.Status}}") == "running\n");
}

TEST_CASE("a deployment stands still while it is paused", "[deployment]") {
  Dev dev;
  REQUIRE(dev.agent.cli({"job", "run", "-"}, web_job("exec sleep 600", "max_parallel = 1")).code == 0);
  REQUIRE(dev.agent
              .cli({"job", "run", "-detach", "-"},
                   web_job("exec sleep 601", "max_parallel = 1\n      health_check = \"manual\""))
              .code == 0);
  std::string id;
  REQUIRE(await([&] {
    id = dev.latest("{{if eq .JobVersion 1}}{{.ID}}{{end}}");
    return id.size() > 36;
  }));
  id.pop_back();
  CHECK(dev.agent.cli({"deployment", "pause", id.substr(0, 8)}).out == "Deployment \"" + id + "\" paused\n");
  CHECK(dev.latest("{{.Status}}") == "paused\n");
  const auto unblocked = dev.agent.cli({"deployment", "unblock", id});
  CHECK(unblocked.code == 1);
  CHECK(unblocked.err.find("can't unblock paused deployment") != std::string::npos);
  CHECK(dev.agent.cli({"deployment", "resume", "-detach", id}).code == 0);
  CHECK(dev.agent.cli({"deployment", "fail", "-detach", id}).out == "Deployment \"" + id + "\" failed\n");
  CHECK(dev.latest("{{.StatusDescription}}") == "Deployment marked as failed\n");
  CHECK(await([&] { return dev.versions() == "0 1\n"; }));
}

TEST_CASE("a system job runs its canary in place, and reverts a version that does not run", "[deployment]") {
  Dev dev;
  const auto wanted = [](const std::string& command, const std::string& update) {
    return web_job(command, update, true);
  };
  REQUIRE(dev.agent.cli({"job", "run", "-"}, wanted("exec sleep 600", "auto_revert = true")).code == 0);
  CHECK(dev.of_job("{{.Stable}}") == "true\n");
  const auto bad = dev.agent.cli({"job", "run", "-"}, wanted("exit 1", "auto_revert = true"));
  INFO(bad.out + bad.err);
  CHECK(bad.out.find("Failed due to unhealthy allocations - rolling back to job version 0") !=
        std::string::npos);
  CHECK(await([&] { return dev.latest("{{.JobVersion}} {{.Status}}") == "2 successful\n"; }));
  CHECK(dev.versions() == "2\n");

  REQUIRE(dev.agent.cli({"job", "run", "-detach", "-"}, wanted("exec sleep 601", "canary = 50")).code == 0);
  CHECK(await([&] {
    return dev.latest("{{.JobVersion}}{{range .TaskGroups}} {{.HealthyAllocs}}{{end}}") == "3 1\n";
  }));
  CHECK(dev.versions() == "3\n");
  CHECK(dev.latest("{{.StatusDescription}}") == "Deployment is running but requires manual promotion\n");
  const auto promoted = dev.agent.cli({"job", "promote", "web"});
  INFO(promoted.out + promoted.err);
  CHECK(promoted.code == 0);
  CHECK(await([&] { return dev.latest("{{.JobVersion}} {{.Status}}") == "3 successful\n"; }));
}
