// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "cli/common/job_file.h"
#include "core/jobspec/decode.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/cli/recorder.h"

using test::cli_shell::Shell;

TEST_CASE("job init writes a valid job in today's syntax, a container unless -exec is given", "[cli]") {
  const bool exec = GENERATE(false, true);
  const bool is_short = GENERATE(false, true);
  const test::TempDir folder;
  const std::string path = folder / "example.hcl";
  Shell shell;
  REQUIRE(shell.run({"job", "init", exec ? "-exec" : "-exec=false", is_short ? "-short" : "-short=false",
                     path}) == 0);
  CHECK(shell.run({"job", "validate", path}) == 0);
  CHECK(shell.run({"fmt", "-check", path}) == 0);
  CHECK(shell.ui.shown == "Example job file written to " + path + "\nJob validation successful\n");
  const auto text = cli::read_file(path);
  REQUIRE(text.ok());
  CHECK(text->starts_with("#") != is_short);
  const auto job = core::jobspec::parse_job(*text, path);
  REQUIRE(job.ok());
  CHECK(job->id.text == "example");
  CHECK(job->datacenters.empty());
  const auto& group = job->groups.at(0);
  CHECK(group.networks.at(0).dynamic_ports.at(0).label == "http");
  CHECK(group.tasks.at(0).driver == (exec ? "exec" : "docker"));
  CHECK(group.tasks.at(0).resources->networks.empty());
}

TEST_CASE("job init refuses two kinds of example at once", "[cli]") {
  const test::TempDir folder;
  Shell shell;
  CHECK(shell.run({"job", "init", "-exec", "-ingress", folder / "example.hcl"}) == 1);
  CHECK(shell.ui.errors.starts_with("Give only one of -exec, -ingress and -template\n"));
}
