// SPDX-License-Identifier: MPL-2.0
// Requests that would take long or much memory end at a limit, and hold up no others.
#include <signal.h>

#include <catch2/catch.hpp>

#include "core/base/fields.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/sockets.h"

using namespace integration;
using Catch::Contains;

namespace {

struct Dev {
  explicit Dev(const std::string& config = "")
      : agent({.arguments = {"-dev"}, .config = config, .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  // Sends a request, and does not wait for the answer.
  Socket begin(const std::string& method, const std::string& target, const std::string& body = "") const {
    Socket socket(agent.ports().http);
    socket.send(method + " " + target +
                " HTTP/1.1\r\nHost: x\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    return socket;
  }
  // The ids of the processes that compute for the agent, one to a line.
  std::string children() const {
    return run({"pgrep", "-P", std::to_string(agent.pid()), "nomad-compute"}).out;
  }

  Directory data;
  Agent agent;
};

std::string with_text(const std::string& name, const std::string& text) {
  return "{\"" + name + "\":" + core::to_json(text) + "}";
}

const std::string kSlowSql =
    with_text("Query", "SELECT instr(printf('%.*c', 8000000, 'a'), printf('%.*c', 4000000, 'a') || 'b')");

// A job whose constraints are short, and take seconds to compile.
std::string job_with_patterns(int count) {
  std::string constraints;
  for (int i = 0; i < count; ++i)
    constraints += std::string(i == 0 ? "" : ",") +
                   R"({"LTarget":"${node.class}","Operand":"regexp","RTarget":")" + R"(\\pL{30}|)" +
                   std::to_string(i) + R"(|"})";
  auto job = api_job("patterns", "exit 0");
  return job.insert(job.find("\"TaskGroups\""), "\"Constraints\":[" + constraints + "],");
}

}  // namespace

TEST_CASE("slow job files and statements hold up no other request, nor the agent's end",
          "[integration][limits]") {
  Dev dev;
  const auto slow_file =
      "job \"j\" { name = regex_replace(\"" + std::string(1'000'000, 'a') + "\", \"a*b|a\", \"\") }";
  auto sql = dev.begin("PUT", "/v1/operator/sql?timeout=30s", kSlowSql);
  auto parse = dev.begin("PUT", "/v1/jobs/parse", with_text("JobHCL", slow_file));
  const auto past = "/v1/operator/sql?at=" + std::to_string(dev.agent.get("/v1/nodes").index);
  auto past_sql = dev.begin("PUT", past + "&timeout=30s", kSlowSql);
  std::string children;
  REQUIRE(await([&] {
    children = dev.children();
    return std::count(children.begin(), children.end(), '\n') == 3;
  }));
  CHECK(dev.agent.put("/v1/operator/sql", with_text("Query", "SELECT 1")).status == 200);
  CHECK(dev.agent.put("/v1/jobs/parse", with_text("JobHCL", sleeper("web"))).status == 200);
  CHECK(dev.agent.put("/v1/job/once/plan", api_job("once", "exit 0")).status == 200);
  CHECK(dev.agent.put(past, with_text("Query", "SELECT 1")).status == 200);
  CHECK(dev.agent.get("/v1/jobs").status == 200);
  CHECK((sql.open() && sql.received().empty()));
  CHECK((past_sql.open() && past_sql.received().empty()));
  dev.agent.signal(SIGTERM);
  CHECK(dev.agent.wait() == 0);
  CHECK(::kill(std::stoi(children), 0) != 0);
}

TEST_CASE("a statement ends at its limits inside one function", "[integration][limits][sql]") {
  Dev dev;
  const auto slow = dev.agent.put("/v1/operator/sql?timeout=200ms", kSlowSql);
  CHECK(slow.status == 400);
  CHECK(slow.body == "the statement did not end within 200ms");
  std::string values = "randomblob(16000000)";
  for (int i = 0; i < 100; ++i) values += ", printf('%.*c', 16000000 - " + std::to_string(i) + ", 'a')";
  const auto large = dev.agent.put("/v1/operator/sql?timeout=30s", with_text("Query", "SELECT " + values));
  CHECK(large.status == 400);
  CHECK_THAT(large.body, Contains("limit of 256 MiB of memory"));
  CHECK(dev.children().empty());
}

TEST_CASE("a job that is too costly to validate is refused on every route", "[integration][limits]") {
  Dev dev;
  for (const char* target : {"/v1/jobs", "/v1/job/patterns", "/v1/job/patterns/plan", "/v1/validate/job"}) {
    CAPTURE(target);
    const auto refused = dev.agent.put(target, job_with_patterns(20'000));
    CHECK(refused.status == 400);
    CHECK(refused.body == "validating the job exceeded its limit of 1s of processor time");
  }
  CHECK(dev.agent.get("/v1/job/patterns").status == 404);
  CHECK(dev.agent.put("/v1/jobs", job_with_patterns(1)).status == 200);
}

TEST_CASE("a blocking query ends when its client closes, on a server and through a client agent",
          "[integration][limits][http]") {
  const Directory server_data, client_data;
  Agent server({.arguments = {"-server", "-bootstrap-expect=1"},
                .config = "telemetry {\n  prometheus_metrics = true\n}\n",
                .data_dir = server_data.path(),
                .ports = {}});
  server.start();
  Agent client({.arguments = {"-client", "-servers=127.0.0.1:" + std::to_string(server.ports().rpc)},
                .config = "plugin \"raw_exec\" {\n  config {\n    enabled = true\n  }\n}\n",
                .data_dir = client_data.path(),
                .ports = {}});
  client.start();
  REQUIRE(ready(server));
  // The client agent answers the first route itself, and passes the second on whole.
  for (const auto* agent : {&server, &client})
    for (const std::string path : {"/v1/jobs", "/v1/namespaces"}) {
      CAPTURE(agent == &server, path);
      Socket socket(agent->ports().http);
      socket.send("GET " + path + "?index=999999&wait=5m HTTP/1.1\r\nHost: x\r\n\r\n");
      REQUIRE(agent->get(path).status == 200);
      socket.finish();
      CHECK(socket.closes());
      CHECK(socket.received().starts_with("HTTP/1.1 200 "));
    }

  // A server counts a query when it ends: the template's first read, and then its watch.
  REQUIRE(await([&] { return server.put("/v1/var/setting", R"({"Items":{"v":"1"}})").status == 200; }));
  const auto reads = [&] {
    const std::string name = "nomad_nomad_variables_read_count";
    const auto text = server.get("/v1/metrics?format=prometheus").body;
    const auto at = text.find("\n" + name);
    return at == text.npos ? 0 : std::stoi(text.substr(text.find(' ', at)));
  };
  const int before = reads();
  auto job = api_job("short", "exit 0");
  job.insert(
      job.find("\"Driver\""),
      R"("Templates":[{"DestPath":"local/a","EmbeddedTmpl":"{{ with nomadVar \"setting\" }}{{ .v }}{{ end }}"}],)");
  REQUIRE(server.put("/v1/jobs", job).status == 200);
  REQUIRE(await([&] { return client_status(server, "short") == "complete"; }));
  CHECK(await([&] { return reads() == before + 2; }));
}
