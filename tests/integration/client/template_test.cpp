// SPDX-License-Identifier: MPL-2.0
// Templates, rendered by a complete agent.
#include <signal.h>

#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/stand_ins/fake_keys.h"

using namespace integration;

namespace {

// A service with one task that runs `command`, with these blocks added to the task.
std::string templated(const std::string& id, const std::string& blocks, const std::string& command) {
  return "job \"" + id +
         "\" {\n  group \"g\" {\n    restart {\n      attempts = 0\n    }\n    task \"main\" {\n      driver "
         "= "
         "\"raw_exec\"\n      config {\n        command = \"/bin/sh\"\n        args = [\"-c\", <<EOC\n" +
         command + "\nEOC\n        ]\n      }\n      resources {\n        memory = 16\n      }\n" + blocks +
         "    }\n  }\n}\n";
}

struct Rig {
  explicit Rig(const std::string& config = "")
      : agent({.arguments = {"-dev"}, .config = config, .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  void run(const std::string& job) {
    const auto ran = agent.cli({"job", "run", "-detach", "-"}, job);
    CAPTURE(ran.out, ran.err);
    REQUIRE(ran.code == 0);
  }
  std::string logs(const std::string& job) const { return agent.cli({"alloc", "logs", "-job", job}).out; }
  std::string story(const std::string& job) const {
    return agent.cli({"alloc", "status", newest_alloc(agent, job)}).out;
  }
  bool tells(const std::string& job, const std::string& words) const {
    return await(
        [&] { return !newest_alloc(agent, job).empty() && story(job).find(words) != std::string::npos; });
  }
  bool prints(const std::string& job, const std::string& text) const {
    return await([&] { return logs(job) == text; });
  }

  Directory data;
  Agent agent;
};

}  // namespace

TEST_CASE("a task finds its files and environment written before it starts", "[integration][template]") {
  Rig rig;
  rig.run(
      templated("files", R"(
      template {
        destination = "local/app.conf"
        data        = "job={{ env \"NOMAD_JOB_NAME\" }} node={{ env \"node.datacenter\" }}"
        perms       = "0600"
      }
      template {
        destination = "${NOMAD_SECRETS_DIR}/app.env"
        data        = "COLOUR=\"light blue\"\nCPUS={{ len (split \",\" \"a,b\") }}"
        env         = true
      }
)",
                "cat local/app.conf; stat -c ' %a' local/app.conf; echo $COLOUR $CPUS; exec sleep 100000"));
  CHECK(rig.prints("files", "job=files node=dc1 600\nlight blue 2\n"));
}

TEST_CASE("a template that cannot be rendered fails its task, and says why", "[integration][template]") {
  Rig rig;
  rig.run(templated("bad",
                    "      template {\n        destination = \"local/x\"\n        data = \"{{ \\\"x\\\" | "
                    "parseInt }}\"\n      }\n",
                    "sleep 100000"));
  CHECK(rig.tells("bad", "Template failed: local/x: execute: template: :1:9: executing \"\" at <parseInt>"));
  CHECK(await([&] { return client_status(rig.agent, "bad") == "failed"; }));
}

TEST_CASE("a task waits for a key, and starts again when the key changes", "[integration][template]") {
  FakeKeys keys;
  keys.start();
  Rig rig(keys.config());
  const std::string wait = "        wait {\n          min = \"0s\"\n        }\n        splay = \"0s\"\n";
  rig.run(templated("keyed",
                    "      template {\n        destination = \"local/x\"\n        data = \"{{ key "
                    "\\\"shop/port\\\" }}\\n\"\n" +
                        wait + "      }\n",
                    "cat local/x; exec sleep 100000"));
  CHECK(rig.tells("keyed", "Missing: kv.block(shop/port)"));
  CHECK(client_status(rig.agent, "keyed") == "pending");

  keys.put("shop/port", "80");
  CHECK(rig.prints("keyed", "80\n"));
  REQUIRE(await([&] { return keys.waiting("/v1/kv/shop/port") == 1; }));
  keys.put("shop/port", "81");
  CHECK(rig.prints("keyed", "80\n81\n"));
  CHECK(rig.story("keyed").find("Template with change_mode restart re-rendered") != std::string::npos);

  SECTION("a source that is gone changes nothing that runs") {
    keys.stop();
    REQUIRE(rig.agent.says("a template's query failed"));
    CHECK(client_status(rig.agent, "keyed") == "running");
    CHECK(rig.logs("keyed") == "80\n81\n");
  }
  SECTION("watching ends with the task") {
    REQUIRE(rig.agent.cli({"job", "stop", "-detach", "keyed"}).code == 0);
    CHECK(await([&] { return keys.waiting("/v1/kv/shop/port") == 0; }));
  }
}

TEST_CASE("a task that waits for a key can be stopped", "[integration][template]") {
  FakeKeys keys;
  keys.start();
  Rig rig(keys.config());
  rig.run(templated("stuck",
                    "      template {\n        destination = \"local/x\"\n        data = \"{{ key "
                    "\\\"none\\\" }}\"\n      }\n",
                    "sleep 100000"));
  REQUIRE(rig.tells("stuck", "Missing: kv.block(none)"));
  REQUIRE(rig.agent.cli({"job", "stop", "-detach", "stuck"}).code == 0);
  CHECK(await([&] { return client_status(rig.agent, "stuck") == "complete"; }));
}

TEST_CASE("a running task is sent the signal it asks for", "[integration][template]") {
  FakeKeys keys;
  keys.start();
  keys.put(
      "/v1/health/service/db",
      R"([{"Node":{"Node":"n1","Address":"192.0.2.1"},"Service":{"ID":"db-1","Service":"db","Port":5432},"Checks":[{"Status":"passing"}]}])");
  Rig rig(keys.config());
  rig.run(templated("signalled", R"(
      template {
        destination   = "local/x"
        data          = "{{ range service \"db\" }}{{ .Address }}:{{ .Port }}{{ end }}"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "0s"
        wait {
          min = "0s"
        }
      }
)",
                    "trap 'cat local/x; echo' HUP; cat local/x; echo; while :; do sleep 0.1; done"));
  REQUIRE(rig.prints("signalled", "192.0.2.1:5432\n"));
  REQUIRE(await([&] { return keys.waiting("/v1/health/service/db") == 1; }));
  keys.put(
      "/v1/health/service/db",
      R"([{"Node":{"Node":"n1","Address":"192.0.2.1"},"Service":{"ID":"db-1","Service":"db","Address":"192.0.2.9","Port":5433},"Checks":[]}])");
  CHECK(rig.prints("signalled", "192.0.2.1:5432\n192.0.2.9:5433\n"));
}

TEST_CASE("an agent that comes back restarts a task only if its files have changed",
          "[integration][template]") {
  FakeKeys keys;
  keys.start();
  keys.put("colour", "blue");
  Directory data;
  Agent agent({.arguments = {},
               .config = keys.config() +
                         "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nclient {\n  enabled = "
                         "true\n  network_interface = \"lo\"\n"
                         "  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto job = templated("lasting",
                             "      template {\n        destination = \"local/x\"\n        data = \"{{ key "
                             "\\\"colour\\\" }}\\n\"\n        splay = \"0s\"\n      }\n",
                             "cat local/x; exec sleep 100000");
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, job).code == 0);
  const auto prints = [&](const std::string& text) {
    return await([&] { return agent.cli({"alloc", "logs", "-job", "lasting"}).out == text; });
  };
  REQUIRE(prints("blue\n"));
  agent.signal(SIGKILL);
  agent.wait();
  SECTION("the same") {
    agent.start();
    REQUIRE(ready(agent));
    REQUIRE(await([&] { return keys.waiting("/v1/kv/colour") == 1; }));
    CHECK(prints("blue\n"));
  }
  SECTION("another") {
    keys.put("colour", "red");
    agent.start();
    CHECK(prints("blue\nred\n"));
  }
  CHECK(agent.cli({"job", "stop", "lasting"}).code == 0);
}

TEST_CASE("a change that makes the first instance fail does not reach the other", "[integration][template]") {
  FakeKeys keys;
  keys.start();
  keys.put("colour", "blue");
  Rig rig(keys.config());
  auto job = templated("turns", R"(
      restart { attempts = 0 }
      template {
        destination = "local/x"
        data        = "{{ key \"colour\" }}\n"
        change_mode = "rolling"
        splay       = "0s"
        wait { min = "0s" }
      }
)",
                       "grep -q blue local/x && exec sleep 100000");
  const std::string group = "group \"g\" {\n";
  job.insert(job.find(group) + group.size(), R"(count = 2
    update { min_healthy_time = "3s" }
    reschedule {
      delay          = "5s"
      delay_function = "constant"
    }
)");
  rig.run(job);
  const auto count = [&](const std::string& status) {
    return std::atoi(
        rig.agent.sql("select count(*) from allocations where status = '" + status + "'").c_str());
  };
  REQUIRE(await([&] {
    return rig.agent.get("/v1/job/turns/deployment").body.find("\"successful\"") != std::string::npos;
  }));
  keys.put("colour", "red");
  REQUIRE(await([&] { return count("failed") >= 2; }, std::chrono::seconds(60)));
  CHECK(
      rig.agent.sql("select count(distinct name) from allocations where status = 'failed'").starts_with("1"));
  CHECK(count("running") >= 1);
}

TEST_CASE("instances restart one after the other when their files change", "[integration][template]") {
  FakeKeys keys;
  keys.start();
  keys.put("colour", "blue");
  Rig rig(keys.config());
  auto job = templated("turns", R"(
      template {
        destination = "local/x"
        data        = "{{ key \"colour\" }}\n"
        change_mode = "rolling"
        splay       = "0s"
        wait {
          min = "0s"
        }
      }
)",
                       "cat local/x >>$NOMAD_ALLOC_DIR/seen; exec sleep 100000");
  const std::string group = "group \"g\" {\n";
  job.insert(job.find(group) + group.size(),
             "    count = 2\n    update {\n      min_healthy_time = \"1s\"\n    }\n");
  rig.run(job);
  const auto list = [&] {
    return rig.agent.sql("select count(*) from allocations where job_id = 'turns' and status = 'running'");
  };
  REQUIRE(await([&] { return list().starts_with("2"); }));
  REQUIRE(await([&] { return keys.waiting("/v1/kv/colour") == 1; }));
  const auto ids = rig.agent.sql("select id from allocations where job_id = 'turns'");
  const std::string ends[] = {ids.substr(0, 36), ids.substr(37, 36)};
  const auto has_seen = [&](const std::string& alloc, const std::string& text) {
    return rig.agent.cli({"alloc", "fs", alloc, "alloc/seen"}).out == text;
  };
  const auto waited = [&](const std::string& alloc) {
    return rig.agent.cli({"alloc", "status", alloc}).out.find("restart waits: other instances") !=
           std::string::npos;
  };
  keys.put("colour", "red");
  CHECK(await([&] { return has_seen(ends[0], "blue\nred\n") && has_seen(ends[1], "blue\nred\n"); }));
  CHECK((waited(ends[0]) || waited(ends[1])));
}

TEST_CASE("a changed file is followed by a script inside the task", "[integration][template]") {
  FakeKeys keys;
  keys.start();
  keys.put("colour", "blue");
  Rig rig(keys.config());
  rig.run(templated("scripted", R"(
      template {
        destination = "local/x"
        data        = "{{ key \"colour\" }}\n"
        change_mode = "script"
        change_script {
          command = "/bin/sh"
          args    = ["-c", "cat local/x >>local/$NOMAD_TASK_NAME"]
        }
        splay = "0s"
        wait {
          min = "0s"
        }
      }
)",
                    "touch local/main; exec tail -f local/main"));
  REQUIRE(await([&] { return keys.waiting("/v1/kv/colour") == 1; }));
  REQUIRE(await([&] { return client_status(rig.agent, "scripted") == "running"; }));
  keys.put("colour", "red");
  CHECK(rig.prints("scripted", "red\n"));
  CHECK(rig.tells("scripted", "Script \"/bin/sh\" of a changed template was run"));
}
