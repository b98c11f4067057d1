// SPDX-License-Identifier: MPL-2.0
// Shell completion of the names that an agent knows.
#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/work.h"

using namespace integration;

TEST_CASE("the shell completes the names of jobs and nodes", "[integration][cli]") {
  const DevNode node;
  for (const std::string id : {"web", "worker", "db", "w$(id)"}) {
    const auto job = R"({"Job": {"ID": ")" + id + R"(", "TaskGroups": [{"Name": "g", "Count": 0, "Tasks": [
        {"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}})";
    REQUIRE(node.agent.put("/v1/jobs", job).status == 200);
  }
  const auto completed = [&](const std::string& line) {
    const auto ran = run(nomad({}), {"COMP_LINE=" + line, "NOMAD_ADDR=" + node.agent.address()});
    CHECK(ran.code == 0);
    CHECK(ran.err.empty());
    return ran.out;
  };
  // A name that a shell would execute is not offered.
  CHECK(completed("nomad job status w") == "web\nworker\n");
  CHECK(completed("nomad stop -purge web ") == "db\nweb\nworker\n");
  CHECK(completed("nomad alloc logs -job d") == "db\n");
  CHECK(completed("nomad eval list -job=d") == "-job=db\n");
  CHECK(completed("nomad job history web ").empty());
  CHECK(completed("nomad job status -namespace other ").empty());
  CHECK(completed("nomad job status -address=unix:///nonexistent/api.sock ").empty());
  const auto name =
      run(nomad({"node", "status", "-address=" + node.agent.address(), "-t", "{{range .}}{{.Name}}{{end}}"}))
          .out;
  REQUIRE(name.size() > 1);
  CHECK(completed("nomad node drain -enable ") == name);
}
