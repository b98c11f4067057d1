// SPDX-License-Identifier: MPL-2.0
// System, periodic and parameterized jobs.
#include <catch2/catch.hpp>

#include <set>
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/gossip.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

std::string job_of(const std::string& id, const std::string& kind, const std::string& command,
                   const std::string& more = "") {
  return "job \"" + id + "\" {\n  datacenters = [\"*\"]\n  " + kind +
         "\n  group \"g\" {\n    task \"t\" {\n      driver = \"raw_exec\"\n      " + more +
         "\n      config {\n        command = \"/bin/sh\"\n        args = [\"-c\", \"" + command +
         "\"]\n      }\n      resources {\n        cpu = 20\n        memory = 16\n      }\n    }\n  }\n}\n";
}

// An agent in dev mode that is ready for jobs.
struct Dev {
  Directory data;
  Agent agent{{.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}}};

  Dev() {
    agent.start();
    REQUIRE(await([&] { return ready(agent); }));
  }
  // One value from the state database.
  std::string state(const std::string& query) const {
    auto value = agent.sql(query);
    if (value.ends_with('\n')) value.pop_back();
    return value;
  }
};

int count(const std::string& text, std::string_view what) {
  int found = 0;
  for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++found;
  return found;
}

}  // namespace

TEST_CASE("a system job runs on the node and is updated there", "[kinds]") {
  const Dev dev;
  const auto& agent = dev.agent;
  const auto settings = "type = \"system\"\n  update { min_healthy_time = \"100ms\" }";
  const auto first = agent.cli({"job", "run", "-"}, job_of("logs", settings, "exec sleep 600"));
  INFO(first.out + first.err);
  REQUIRE(first.code == 0);
  REQUIRE(await([&] { return client_status(agent, "logs") == "running"; }));
  REQUIRE(agent.cli({"job", "run", "-"}, job_of("logs", settings, "exec sleep 601")).code == 0);
  CHECK(await([&] {
    return dev.state("select job_version from alloc where job_id = 'logs' and client_status = 'running'") ==
           "1";
  }));
  CHECK(agent.cli({"job", "status", "logs"}).out.find("Type          = system") != std::string::npos);
}

TEST_CASE("a sysbatch job is done once its tasks are", "[kinds]") {
  const Dev dev;
  const auto& agent = dev.agent;
  REQUIRE(agent.cli({"job", "run", "-"}, job_of("clean", "type = \"sysbatch\"", "true")).code == 0);
  CHECK(await([&] { return dev.state("select status from job where id = 'clean'") == "dead"; }));
  CHECK(agent.cli({"job", "eval", "clean"}).code == 0);
  CHECK(dev.state("select count(*) from alloc") == "1");
}

TEST_CASE("a periodic job starts a child every few seconds, and one more when somebody does not wait",
          "[kinds]") {
  const Dev dev;
  const auto& agent = dev.agent;
  const auto ran =
      agent.cli({"job", "run", "-"},
                job_of("tick", "type = \"batch\"\n  periodic { cron = \"*/2 * * * * * *\" }", "true"));
  INFO(ran.out + ran.err);
  REQUIRE(ran.code == 0);
  CHECK(ran.out.find("Approximate next launch time: ") != std::string::npos);
  REQUIRE(await([&] {
    return dev.state("select count(*) >= 3 from job where parent_id = 'tick' and status = 'dead'") == "1";
  }));
  // The launches are exactly one interval apart, without gaps.
  CHECK(
      dev.state(
          "select max(at) - min(at) = 2 * (count(*) - 1) from (select cast(substr(id, 15) as integer) as at "
          "from job where parent_id = 'tick')") == "1");
  const auto shown = agent.cli({"job", "status", "tick"}).out;
  CHECK(shown.find("Next Periodic Launch") != std::string::npos);
  CHECK(shown.find("Previously Launched Jobs") != std::string::npos);

  REQUIRE(agent
              .cli({"job", "run", "-"},
                   job_of("night", "type = \"batch\"\n  periodic { cron = \"@yearly\" }", "true"))
              .code == 0);
  CHECK(agent.cli({"job", "periodic", "force", "night"}).code == 0);
  CHECK(await([&] {
    return dev.state("select count(*) from job where parent_id = 'night' and status = 'dead'") == "1";
  }));
  CHECK(agent.cli({"job", "periodic", "force", "tick"}).code == 0);
  const auto refused = agent.put("/v1/job/nobody/periodic/force", "");
  CHECK(refused.status == 500);
  CHECK(refused.body == "job not found");
}

TEST_CASE("a dispatched job finds what it was given", "[kinds]") {
  const Dev dev;
  const auto& agent = dev.agent;
  const auto parameterized =
      "type = \"batch\"\n  parameterized {\n    payload = \"required\"\n    meta_required = [\"who\"]\n  }";
  const auto ran = agent.cli({"job", "run", "-"},
                             job_of("greet", parameterized, "cat local/in/put; echo $${NOMAD_META_who}",
                                    "dispatch_payload { file = \"in/put\" }"));
  INFO(ran.out + ran.err);
  REQUIRE(ran.code == 0);
  const auto dispatched = agent.cli(
      {"job", "dispatch", "-meta", "who=world", "-idempotency-token", "once", "greet", "-"}, "hello ");
  INFO(dispatched.out + dispatched.err);
  REQUIRE(dispatched.code == 0);
  REQUIRE(await([&] { return !dev.state("select id from job where parent_id = 'greet'").empty(); }));
  const auto child = dev.state("select id from job where parent_id = 'greet'");
  CHECK(dispatched.out.find("Dispatched Job ID = " + child) != std::string::npos);
  REQUIRE(await([&] { return dev.state("select client_status from alloc") == "complete"; }));
  CHECK(agent.cli({"alloc", "logs", dev.state("select id from alloc")}).out == "hello world\n");

  const auto again = agent.cli(
      {"job", "dispatch", "-meta", "who=world", "-idempotency-token", "once", "greet", "-"}, "hello ");
  CHECK(again.out == "Dispatched Job ID = " + child + "\n");
  const auto refused = agent.cli({"job", "dispatch", "-meta", "whom=world", "greet", "-"}, "x");
  CHECK(refused.code == 1);
  CHECK(refused.err.find("unpermitted metadata keys: [whom]") != std::string::npos);
  CHECK(dev.state("select count(*) from job where parent_id = 'greet'") == "1");
  CHECK(count(agent.cli({"job", "status", "greet"}).out, child) == 1);
}

TEST_CASE("a job is scaled, and goes back to an earlier version", "[kinds]") {
  const Dev dev;
  const auto& agent = dev.agent;
  REQUIRE(agent.cli({"job", "run", "-"}, job_of("web", "type = \"service\"", "exec sleep 600")).code == 0);
  const auto scaled = agent.cli({"job", "scale", "web", "3"});
  INFO(scaled.out + scaled.err);
  REQUIRE(scaled.code == 0);
  CHECK(
      await([&] { return dev.state("select count(*) from alloc where client_status = 'running'") == "3"; }));
  CHECK(agent.get("/v1/job/web/scale").body.find("\"Desired\":3") != std::string::npos);
  CHECK(agent.cli({"job", "scale", "web", "nothing", "1"})
            .err.find("task group \"nothing\" specified for scaling does not exist in job") !=
        std::string::npos);

  REQUIRE(agent.cli({"job", "revert", "web", "0"}).code == 0);
  CHECK(await([&] { return dev.state("select version from job where id = 'web'") == "2"; }));
  CHECK(await([&] { return dev.state("select count(*) from alloc where desired_status = 'run'") == "1"; }));
  CHECK(agent.cli({"job", "revert", "web", "2"}).err.find("can't revert to current version") !=
        std::string::npos);
  CHECK(agent.cli({"job", "revert", "web", "9"}).err.find("at version 9 not found") != std::string::npos);
}

TEST_CASE("no launch is doubled or missed when leaders go", "[kinds][servers]") {
  Servers servers;
  REQUIRE(servers.leader() >= 0);
  REQUIRE(servers[0]
              .cli({"job", "run", "-"},
                   job_of("tick", "type = \"batch\"\n  periodic { cron = \"* * * * * * *\" }", "true"))
              .code == 0);
  const auto launched = [&](const Agent& server) {
    std::set<long> seconds;
    const auto body = server.get("/v1/jobs?prefix=tick/periodic-").body;
    const std::string_view id = "\"ID\":\"tick/periodic-";
    for (auto at = body.find(id); at != std::string::npos; at = body.find(id, at + 1))
      seconds.insert(std::stol(body.substr(at + id.size(), 10)));
    return seconds;
  };
  for (int round = 0; round < 3; ++round) {
    const int leader = servers.leader();
    REQUIRE(leader >= 0);
    auto& other = servers[(leader + 1) % 3];
    const auto before = launched(other).size();
    REQUIRE(await([&] { return launched(other).size() > before + 2; }));
    servers.kill(leader);
    REQUIRE(await([&] { return launched(other).size() > before + 8; }));
    const auto seconds = launched(other);
    CHECK(*seconds.rbegin() - *seconds.begin() + 1 == static_cast<long>(seconds.size()));
    servers[leader].start();
  }
}

TEST_CASE("a job waits until another is complete, and says so", "[kinds][after]") {
  const Dev dev;
  const auto& agent = dev.agent;
  const auto web = job_of("web", "after = [\"migrate:complete\"]", "exec sleep 600");
  const auto planned = agent.cli({"job", "plan", "-"}, web);
  CHECK(planned.out.find("Task Group \"g\" waits for migrate:complete (no such job)") != std::string::npos);
  const auto ran = agent.cli({"job", "run", "-"}, web);
  INFO(ran.out + ran.err);
  REQUIRE(ran.code == 0);
  CHECK(ran.out.find("waits for migrate:complete (no such job)") != std::string::npos);
  CHECK(dev.state("select status from job where id = 'web'") == "pending");
  const auto circle = agent.cli({"job", "run", "-"}, job_of("migrate", "after = [\"web:healthy\"]", "true"));
  CHECK(circle.code == 1);
  CHECK(circle.err.find("the job would wait for itself: migrate -> web -> migrate") != std::string::npos);

  const Directory gate;
  const auto wait = "until test -e " + gate.path() + "/open; do sleep 0.1; done";
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, job_of("migrate", "type = \"batch\"", wait)).code == 0);
  REQUIRE(await([&] { return client_status(agent, "migrate") == "running"; }));
  CHECK(agent.cli({"job", "status", "web"}).out.find("waits for migrate:complete (running)") !=
        std::string::npos);
  CHECK(client_status(agent, "web").empty());
  gate.file("open", "");
  CHECK(await([&] { return client_status(agent, "web") == "running"; }));
  CHECK(agent.cli({"job", "status", "web"}).out.find("waits for") == std::string::npos);
}

TEST_CASE("a dispatch chain passes its result on as meta", "[kinds][after][chain]") {
  const Dev dev;
  const auto& agent = dev.agent;
  const auto run = [&](const std::string& job) { REQUIRE(agent.cli({"job", "run", "-"}, job).code == 0); };
  const auto publish = [](const std::string& keys) {
    return job_of("publish",
                  "type = \"batch\"\n  after = [\"convert:complete\"]\n  parameterized { meta_required = " +
                      keys + " }",
                  "echo $NOMAD_META_name at $NOMAD_META_url");
  };
  run(job_of("convert", "type = \"batch\"\n  parameterized { meta_required = [\"name\"] }",
             "echo url=/$NOMAD_META_name.png > $NOMAD_TASK_DIR/result.env"));
  run(publish(R"(["name", "url", "size"])"));
  REQUIRE(agent.cli({"job", "dispatch", "-detach", "-meta", "name=cat", "convert"}).code == 0);
  REQUIRE(await([&] {
    return agent.get("/v1/job/publish/evaluations").body.find("did not provide required meta keys: [size]") !=
           std::string::npos;
  }));

  run(publish(R"(["name", "url"])"));
  REQUIRE(
      agent.cli({"job", "eval", "-detach", dev.state("select id from job where id like 'convert/%'")}).code ==
      0);
  const auto done = [&] {
    return dev.state("select id from alloc where job_id like 'publish/%' and client_status = 'complete'");
  };
  REQUIRE(await([&] { return !done().empty(); }));
  CHECK(agent.cli({"alloc", "logs", done()}).out == "cat at /cat.png\n");
}

TEST_CASE("a result that cannot be read is told in an event", "[kinds][chain]") {
  const Dev dev;
  const auto job =
      job_of("convert", "type = \"batch\"\n  parameterized {}", "echo nonsense > $NOMAD_TASK_DIR/result.env");
  REQUIRE(dev.agent.cli({"job", "run", "-"}, job).code == 0);
  REQUIRE(dev.agent.cli({"job", "dispatch", "-detach", "convert"}).code == 0);
  CHECK(await([&] {
    return dev.agent.get("/v1/allocations")
               .body.find("local/result.env is not passed to the following jobs: line 1") !=
           std::string::npos;
  }));
}

TEST_CASE("a type of jobs is scheduled while any server of the region enables it", "[kinds][servers]") {
  const Directory first_data, second_data;
  Agent first({.arguments = {},
               .config = alone("first", "bootstrap_expect = 1\n  enabled_schedulers = [\"service\"]\n"),
               .data_dir = first_data.path(),
               .ports = {}});
  first.start();
  REQUIRE(first.says("cluster leadership acquired"));
  CHECK(first.said("no server has a scheduler for this type of jobs") == 3);
  const auto pending = [&](const std::string& job) {
    return first.get("/v1/job/" + job + "/evaluations").body.find("\"pending\"") != std::string::npos;
  };
  REQUIRE(first.cli({"job", "run", "-detach", "-"}, job_of("once", "type = \"batch\"", "true")).code == 0);
  REQUIRE(first.cli({"job", "run", "-detach", "-"}, job_of("web", "", "true")).code == 0);
  REQUIRE(await([&] { return !pending("web"); }));
  CHECK(pending("once"));

  Agent second({.arguments = {},
                .config = alone("second", retry({serf_of(first.ports())})),
                .data_dir = second_data.path(),
                .ports = {}});
  second.start();
  CHECK(await([&] { return !pending("once"); }));

  // The leader hears by gossip what an operator changes on another server.
  const auto set = [](const Agent& server, const std::string& wish) {
    return server.put("/v1/agent/schedulers/config", wish).status == 200;
  };
  REQUIRE(set(second, R"({"num_schedulers":0})"));
  REQUIRE(await([&] { return first.said("no server has a scheduler for this type of jobs") == 6; }));
  REQUIRE(first.cli({"job", "run", "-detach", "-"}, job_of("again", "type = \"batch\"", "true")).code == 0);
  CHECK(pending("again"));
  REQUIRE(set(first, R"({"num_schedulers":1,"enabled_schedulers":["batch"]})"));
  CHECK(await([&] { return !pending("again"); }));
}

TEST_CASE("templates are rendered again for a restart only if the policy says so", "[kinds][template]") {
  const Dev dev;
  for (const std::string anew : {"true", "false"}) {
    const auto job =
        job_of(anew, "type = \"batch\"", "cat local/x; echo changed > local/y; mv local/y local/x; exit 1",
               "restart {\n attempts = 1\n delay = \"10ms\"\n render_templates = " + anew +
                   "\n}\n template {\n data = \"rendered\\n\"\n destination = \"local/x\"\n}");
    const auto ran = dev.agent.cli({"job", "run", "-detach", "-"}, job);
    REQUIRE(ran.code == 0);
    CHECK(ran.err.empty());
    const auto failed = [&] {
      return dev.state("select id from alloc where job_id = '" + anew +
                       "' and client_status = 'failed' limit 1");
    };
    REQUIRE(await([&] { return !failed().empty(); }));
    CHECK(dev.agent.cli({"alloc", "logs", failed()}).out ==
          (anew == "true" ? "rendered\nrendered\n" : "rendered\nchanged\n"));
  }
}
