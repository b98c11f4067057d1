// SPDX-License-Identifier: MPL-2.0
// The audit log of a real agent.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/small_disk.h"

using namespace integration;
using Catch::Contains;

namespace {

constexpr const char* kManager = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

Agent::Options audited_server(const Directory& data, const std::string& file) {
  return {.arguments = {},
          .config =
              "server {\n  enabled = true\n  bootstrap_expect = 1\n}\nacl {\n  enabled = true\n}\n"
              "audit {\n  file = " +
              file + "\n}\n",
          .data_dir = data.path(),
          .ports = {}};
}

// Waits for a whole line with this text; empty if none comes.
std::string line_with(const std::string& path, const std::string& text) {
  std::string line;
  const bool found = await([&] {
    std::ifstream file(path);
    while (std::getline(file, line))
      if (!file.eof() && line.find(text) != std::string::npos) return true;
    return false;
  });
  return found ? line : "";
}

}  // namespace

TEST_CASE("the audit log says who asked what with which result and is opened again on SIGHUP",
          "[integration][audit]") {
  Directory data, logs;
  const auto path = logs.file("audit.log", "");
  Agent agent(audited_server(data, '"' + path + '"'));
  agent.start();
  HttpAnswer token;
  REQUIRE(await([&] {
    token = agent.put("/v1/acl/bootstrap", std::string(R"({"BootstrapSecret":")") + kManager + "\"}");
    return token.status == 200;
  }));
  const auto accessor = token.body.substr(token.body.find("\"AccessorID\":"), 51);
  agent.get("/v1/nodes");
  agent.ask_with("9b778dd9-f5f1-6f29-b4b4-9a5fa948757a");
  agent.get("/v1/evaluations");
  agent.ask_with(kManager);
  const auto written = agent.put("/v1/jobs?namespace=default", api_job("told", "exit 0"));
  agent.get("/v1/nowhere?password=xyzzy");
  agent.get(std::string("/v1/acl/token/") + kManager);

  const auto write = line_with(path, "/v1/jobs");
  CHECK(core::json::parse(write).ok());
  CHECK_THAT(
      write,
      Contains(accessor) && Contains(R"("Remote":"127.0.0.1:)") && Contains(R"({"Time":"20)") &&
          Contains(R"("Method":"PUT","Path":"/v1/jobs","Query":"namespace=default","Status":200,"Index":)" +
                   std::to_string(written.index) + "}"));
  CHECK_THAT(line_with(path, "/v1/nodes"), Contains(R"("Status":403})") && !Contains("Token"));
  CHECK_THAT(line_with(path, "/v1/evaluations"), Contains(R"("UnknownToken":true)") && !Contains("9b778dd9"));
  CHECK_THAT(line_with(path, "/v1/nowhere"), Contains(R"("Query":"password=<redacted>","Status":404})"));
  CHECK_THAT(line_with(path, "/v1/acl/token/"), Contains(R"("/v1/acl/token/<redacted>")"));
  CHECK(run({"grep", "-c", kManager, path}).out == "0\n");
  CHECK(run({"stat", "-c", "%a", path}).out == "600\n");

  std::filesystem::rename(path, path + ".1");
  agent.signal(SIGHUP);
  REQUIRE(agent.says("configuration reloaded"));
  agent.get("/v1/deployments");
  CHECK_THAT(line_with(path, "/v1/deployments"), Contains(R"("Status":200})"));
  CHECK(run({"stat", "-c", "%a", path}).out == "600\n");
}

TEST_CASE("an agent does not start with an audit log that it cannot open", "[integration][audit]") {
  Directory data;
  Agent missing(audited_server(data, '"' + data.path() + "/no/audit.log\"")),
      number(audited_server(data, "7"));
  missing.start();
  CHECK(missing.wait() == 1);
  CHECK(missing.says("failed to open the audit log"));
  number.start();
  CHECK(number.wait() == 1);
  CHECK(number.says("audit.file must be the path of a file"));
}

TEST_CASE("an agent whose audit log is on a full disk says so and goes on", "[integration][audit]") {
  SmallDisk disk(1);
  if (skipped(disk.missing())) return;
  Directory data;
  const auto path = disk.path() + "/audit.log";
  disk.fill();
  Agent agent(audited_server(data, '"' + path + '"'));
  agent.start();
  REQUIRE(await([&] { return agent.get("/v1/regions").status == 200; }));
  CHECK(agent.says("No space left on device"));
  CHECK(agent.get("/v1/regions").status == 200);
  disk.empty();
  agent.get("/v1/status/peers");
  CHECK(agent.says("lost_lines="));
  CHECK(agent.said("requests are missing from the audit log") == 1);
  CHECK(core::json::parse(line_with(path, "/v1/status/peers")).ok());
}
