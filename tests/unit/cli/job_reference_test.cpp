// SPDX-License-Identifier: MPL-2.0
#include "cli/job_reference.h"

#include <catch2/catch.hpp>

#include <fstream>

#include "agent/client/drivers/option_names.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/cli/recorder.h"
#include "tests/unit/core/jobspec/reference/examples.h"

using Catch::Contains;
using test::cli_shell::Shell;
namespace reference = core::jobspec::reference;

TEST_CASE("help shows the keys of a block with type, default and meaning", "[cli][reference]") {
  Shell shell;
  CHECK(shell.run({"help", "job-file", "logs"}) == 0);
  CHECK_THAT(shell.ui.shown, Contains("\n  Allowed in: task (once).\n"));
  CHECK_THAT(shell.ui.shown, Contains("\n  max_files (number, default: 10)\n      The number of files"));
  CHECK_THAT(shell.ui.shown, Contains("\nExample, inside a task:\n\n    logs {\n"));
  Shell both;
  CHECK(both.run({"help", "job-file", "proxy"}) == 0);
  CHECK_THAT(both.ui.shown, Contains("sidecar_service.proxy\n") && Contains("\ngateway.proxy\n"));
}

TEST_CASE("help lists every section, and shows each without markup in 80 columns", "[cli][reference]") {
  Shell list;
  CHECK(list.run({"help", "job-file"}) == 0);
  for (const auto& chapter : reference::chapters())
    for (const auto& section : chapter.sections) {
      const std::string name(section.name);
      CHECK_THAT(list.ui.shown, Contains(" " + name + ",") || Contains(" " + name + "\n"));
      Shell shell;
      CHECK(shell.run({"help", "job-file", name}) == 0);
      CHECK_THAT(shell.ui.shown, Catch::StartsWith(name + "\n") && !Contains("`") && !Contains("]("));
      for (const auto line : core::ascii::split(shell.ui.shown, '\n')) {
        CAPTURE(line);
        CHECK(line.size() <= 80);
      }
    }
}

TEST_CASE("help for an unknown block names the nearest one, or the blocks that have such a key",
          "[cli][reference]") {
  Shell typo, key;
  CHECK(typo.run({"help", "job-file", "resource"}) == 1);
  CHECK_THAT(typo.ui.errors, Contains("Did you mean \"resources\"?"));
  CHECK(key.run({"help", "job-file", "static"}) == 1);
  CHECK_THAT(key.ui.errors, Contains("The key \"static\" is allowed in: port."));
}

TEST_CASE("each link inside the reference page leads to a section", "[cli][reference]") {
  auto page = cli::help::job_file_page();
  std::erase(page, '.');  // anchors have no dots
  for (auto at = page.find("](#"); at != page.npos; at = page.find("](#", at + 1)) {
    const auto anchor = page.substr(at + 3, page.find(')', at) - at - 3);
    CAPTURE(anchor);
    CHECK(page.find("\n### " + anchor + "\n") != page.npos);
  }
}

TEST_CASE("job validate accepts each example, with the options of its drivers", "[cli][reference]") {
  const test::TempDir folder;
  for (const auto& chapter : reference::chapters())
    for (const auto& section : chapter.sections) {
      if (section.example.text.empty()) continue;
      std::ofstream(folder / "example.hcl") << test::jobspec::whole_job(section.example);
      Shell shell;
      const int code = shell.run({"job", "validate", folder / "example.hcl"});
      CAPTURE(section.name, shell.ui.errors, shell.ui.shown);
      CHECK(code == 0);
      CHECK((shell.ui.shown.find("Warnings") != std::string::npos) == (section.name == "scaling"));
    }
}

TEST_CASE("the reference has all options of exec and raw_exec", "[cli][reference]") {
  const auto text = cli::help::job_file("config");
  REQUIRE(text.ok());
  for (const auto* driver : {"exec", "raw_exec"})
    for (const auto option : agent::client::option_names(driver))
      CHECK_THAT(*text, Contains("\n  " + std::string(option) + "\n"));
}
