// SPDX-License-Identifier: MPL-2.0
// Disaster recovery as the manual describes it, and logs on small disks.
#include <sys/stat.h>

#include <catch2/catch.hpp>
#include <csignal>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/members.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/small_disk.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

std::uint64_t put_variable(const Agent& server, const std::string& value) {
  HttpAnswer answer;
  REQUIRE(await([&] {
    answer = server.put("/v1/var/nomad/jobs/web", R"({"Items": {"v": ")" + value + "\"}}");
    return answer.status == 200;
  }));
  return server.get("/v1/var/nomad/jobs/web").index;
}

void run_snapshot(const Agent& server, const std::string& verb, const std::string& file) {
  const auto ran = server.cli({"operator", "snapshot", verb, file});
  INFO(ran.err);
  REQUIRE(ran.code == 0);
}

// A job that runs nothing, and whose version takes about a megabyte.
std::string large_job(const std::string& id, char filling) {
  return R"({"Job": {"ID": ")" + id +
         R"(", "Type": "batch", "Datacenters": ["dc1"], "TaskGroups": [{"Name": "g", "Count": 0,
    "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": ")" +
         std::string(1'000'000, filling) + "\"}}]}]}}";
}

}  // namespace

TEST_CASE("after a restore into a new server, clients of this release and the last take work again",
          "[integration][snapshot]") {
  const bool released = GENERATE(false, true);
  const auto program = released ? released_program() : "";
  if (released && program.empty()) return;
  const auto ports = free_ports();
  Member server(server_config({ports}, 1), ports), client(Member::client({ports}), free_ports());
  client.agent.use_program(program);
  server.agent.start();
  client.agent.start();
  REQUIRE(ready(server.agent));
  REQUIRE(server.agent.put("/v1/jobs", api_job("kept", "sleep 600; true")).status == 200);
  REQUIRE(reaches(server.agent, "kept", "running"));
  const auto task = task_pid("kept-marker");
  const auto backup = client.data.path() + "/backup";
  run_snapshot(server.agent, "save", backup);
  struct stat file {};
  REQUIRE(::stat(backup.c_str(), &file) == 0);
  CHECK((file.st_mode & 0777) == 0600);

  // Twice from the same backup: the client then remembers indexes of an epoch that is lost too.
  for (const std::string round : {"first", "second"}) {
    for (int i = 0; i < 30; ++i) put_variable(server.agent, std::to_string(i));
    REQUIRE(server.agent.put("/v1/jobs", api_job("lost-" + round, "exit 0")).status == 200);
    REQUIRE(reaches(server.agent, "lost-" + round, "complete"));
    client.agent.signal(SIGSTOP);
    server.lose_data();
    REQUIRE(has_leader(server.agent));
    run_snapshot(server.agent, "restore", backup);
    client.agent.signal(SIGCONT);
    REQUIRE(server.agent.put("/v1/jobs", api_job("new-" + round, "exit 0")).status == 200);
    REQUIRE(reaches(server.agent, "new-" + round, "complete"));
    CHECK(task_pid("kept-marker") == task);
  }
}

TEST_CASE("after a restore, templates and history follow the restored state", "[integration][snapshot]") {
  DevNode node;
  const auto& agent = node.agent;
  put_variable(agent, "saved");
  run_job(agent, group_job("web", "service", shell_task("t", "raw_exec", "sleep 600", R"(template {
    data = "{{ with nomadVar \"nomad/jobs/web\" }}{{ .v }}{{ end }}"
    destination = "local/v"
    change_mode = "noop"
  })")));
  REQUIRE(reaches(agent, "web", "running"));
  const auto rendered = node.dir(newest_alloc(agent, "web")) + "/t/local/v";
  const auto backup = node.data.path() + "/backup";
  run_snapshot(agent, "save", backup);
  const auto before = put_variable(agent, "later");
  REQUIRE(await([&] { return text_of_file(rendered) == "later"; }));
  run_snapshot(agent, "restore", backup);
  CHECK(await([&] { return text_of_file(rendered) == "saved"; }));

  const auto index = std::to_string(agent.put("/v1/jobs", api_job("after", "exit 0")).index);
  CHECK(agent.get("/v1/job/after?at=" + index).status == 200);
  CHECK(agent.get("/v1/job/after?at=" + std::to_string(std::stoull(index) - 1)).status == 404);
  CHECK(agent.get("/v1/job/after?at=" + std::to_string(before)).status == 404);
  CHECK_THAT(agent.get("/v1/history/changes/after").body, Contains("\"Index\":" + index));
  CHECK(agent.get("/v1/operator/log?from=" + index).body.starts_with("{\"Index\":" + index));
  CHECK(agent.cli({"operator", "replay", "-verify"}).code == 0);
}

TEST_CASE("a snapshot that is larger than a request is restored as a stream", "[integration][snapshot]") {
  Servers servers;
  REQUIRE(servers.leader() >= 0);
  auto& follower = servers[(servers.leader() + 1) % 3];
  for (int i = 0; i < 18; ++i)
    REQUIRE(follower.put("/v1/jobs", large_job("job" + std::to_string(i), 'x')).status == 200);
  Directory files;
  run_snapshot(follower, "save", files.path() + "/backup");
  REQUIRE(follower.remove("/v1/job/job17?purge=true").status == 200);
  run_snapshot(follower, "restore", files.path() + "/backup");
  for (int i = 0; i < 3; ++i)
    CHECK(await([&] { return servers[i].get("/v1/job/job17?stale").status == 200; }));
}

TEST_CASE("a small state with large changes does not fill a small disk", "[integration][disk]") {
  SmallDisk disk(100);
  if (skipped(disk.missing())) return;
  const auto ports = free_ports();
  Agent server({.arguments = {},
                .config = server_config({ports}, 1, "job_tracked_versions = 1\n"),
                .data_dir = disk.path(),
                .ports = ports});
  server.start();
  REQUIRE(has_leader(server));
  for (int i = 0; i < 150; ++i) {
    const auto answer = server.put("/v1/jobs", large_job("job", i % 2 == 0 ? 'x' : 'y'));
    INFO(i << ": " << answer.body);
    REQUIRE(answer.status == 200);
  }
}
