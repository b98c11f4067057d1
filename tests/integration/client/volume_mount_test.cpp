// SPDX-License-Identifier: MPL-2.0
// Host volumes from the configuration of a client, mounted into isolated tasks and containers.
#include <catch2/catch.hpp>

#include <filesystem>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

void mount_volumes(const std::string& driver, const std::string& docker) {
  const Directory host;
  std::string offered;
  for (const std::string name : {"own[0]", "own[1]", "fixed", "open"}) {
    const auto path = host.path() + "/" + name;
    std::filesystem::create_directory(path);
    std::filesystem::permissions(path, std::filesystem::perms::all);
    offered += "host_volume \"" + name + "\" {\n path = \"" + path +
               "\"\n read_only = " + (name == "fixed" ? "true" : "false") + "\n}\n";
  }
  host.file("fixed/word", "fixed\n");
  const DevNode node(offered, docker);
  if (driver == "exec" && skipped(isolation_missing(node.agent))) return;
  const auto volume = [](const std::string& name, const std::string& source, const std::string& more = "") {
    return "volume \"" + name + "\" {\n type = \"host\"\n source = \"" + source + "\"\n" + more + "\n}\n";
  };
  const auto mount = [](const std::string& name, const std::string& at, const std::string& more = "") {
    return "volume_mount {\n volume = \"" + name + "\"\n destination = \"" + at + "\"\n" + more + "\n}\n";
  };
  const std::string read_only = "read_only = true";
  run_job(
      node.agent,
      group_job(
          "mounts", "batch",
          "count = 2\n" + volume("own", "own", "per_alloc = true") + volume("fixed", "fixed", read_only) +
              volume("asked", "open", read_only) + volume("open", "open") +
              shell_task("t", driver,
                         "{ echo $NOMAD_ALLOC_INDEX; cat /fixed/word; for d in fixed asked mounted open; do "
                         "touch /$d/x 2>&1 | grep -q Read-only && echo $d is read-only; done; echo end; } "
                         ">/own/seen",
                         mount("own", "/own") + mount("fixed", "/fixed") + mount("asked", "/asked") +
                             mount("open", "/mounted", read_only) + mount("open", "/open"))));
  for (const std::string index : {"0", "1"}) {
    const auto seen = [&] { return text_of_file(host.path() + "/own[" + index + "]/seen"); };
    await([&] { return seen().ends_with("end\n"); });
    INFO(alloc_status(node.agent, "mounts"));
    CHECK(seen() == index + "\nfixed\nfixed is read-only\nasked is read-only\nmounted is read-only\nend\n");
  }
  CHECK(std::filesystem::exists(host.path() + "/open/x"));
  CHECK_THAT(alloc_status(node.agent, "mounts"),
             Contains("Host Volumes:\nID     Read Only\nown    false\nfixed  true\nasked  true\nopen   true\n"
                      "open   false\n"));
  // A job that wants to write to a read-only volume is not placed.
  const auto refused = node.agent.cli(
      {"job", "run", "-"},
      group_job("writer", "batch",
                volume("fixed", "fixed") + shell_task("t", driver, "true", mount("fixed", "/fixed"))));
  CHECK(refused.code == 2);
  CHECK_THAT(refused.out, Contains("host volumes"));
}

}  // namespace

TEST_CASE("an isolated task gets host volumes by its index, and read-only where that is asked",
          "[integration][volumes]") {
  mount_volumes("exec", "");
}

TEST_CASE("a container gets host volumes by its index, and read-only where that is asked",
          "[integration][volumes][docker]") {
  ON_BOTH_BACK_ENDS(on);
  mount_volumes("docker", on.config());
}
