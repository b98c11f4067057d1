// SPDX-License-Identifier: MPL-2.0
#include "cli/complete.h"

#include <catch2/catch.hpp>

#include <algorithm>

#include "cli/contexts.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/cli/recorder.h"

using Words = std::vector<std::string>;

namespace {

Words complete(std::string_view line, const std::string& home = "") {
  test::cli_shell::Shell shell;
  shell.environment = {{"HOME", home}, {"NOMAD_ADDR", "unix:///nonexistent/api.sock"}};
  auto candidates = cli::complete(shell.context, line);
  CHECK(shell.ui.shown + shell.ui.errors == "");
  return candidates;
}

}  // namespace

TEST_CASE("a word of a command is completed", "[cli]") {
  CHECK(complete("nomad sto") == Words{"stop"});
  CHECK(complete("nomad alloc st") == Words{"status", "stop"});
  CHECK(complete("nomad operator raft rem") == Words{"remove-peer"});
  CHECK(complete("nomad help oper") == Words{"operator"});
}

TEST_CASE("behind a command its flags are completed, those of all commands too", "[cli]") {
  CHECK(complete("nomad job run -det") == Words{"-detach"});
  CHECK(complete("nomad run -check") == Words{"-check-index="});
  CHECK(complete("nomad job run -verbose -add") == Words{"-address="});
  CHECK(complete("nomad version -add").empty());
}

TEST_CASE("where an argument stands, the shell offers files", "[cli]") {
  CHECK(complete("nomad job run ").empty());
}

TEST_CASE("the blocks of job files are completed after help", "[cli]") {
  CHECK(complete("nomad help job-") == Words{"job-file"});
  CHECK(complete("nomad help job-file res") ==
        Words{"reschedule", "resources", "response_headers", "restart"});
}

TEST_CASE("the names of stored contexts are completed", "[cli]") {
  const test::TempDir home;
  cli::StoredContexts contexts;
  for (const auto* name : {"prod", "preview", "test"}) contexts.all[name].address = "http://127.0.0.1:1";
  REQUIRE(cli::write_contexts(home.path() + cli::kContextsInHome, contexts).ok());
  CHECK(complete("nomad context use pr", home.path()) == Words{"preview", "prod"});
  CHECK(complete("nomad context delete ", home.path()) == Words{"preview", "prod", "test"});
  CHECK(complete("nomad context set -region eu t", home.path()) == Words{"test"});
  CHECK(complete("nomad context set -region ", home.path()).empty());
  CHECK(complete("nomad context use prod ", home.path()).empty());
}

TEST_CASE("without an agent there are no names and no message", "[cli]") {
  CHECK(complete("nomad job status ").empty());
  CHECK(complete("nomad node drain -address=://bad ").empty());
}

TEST_CASE("only the line before the cursor counts", "[cli]") {
  CHECK(cli::before_cursor("nomad sto web", "9") == "nomad sto");
  CHECK(cli::before_cursor("nomad \xC3\xA9 x y", "9") == "nomad \xC3\xA9 x");
  CHECK(cli::before_cursor("nomad sto", "") == "nomad sto");
  CHECK(cli::before_cursor("nomad sto", "99") == "nomad sto");
}

TEST_CASE("bash gets the part of a candidate that it replaces", "[cli]") {
  CHECK(cli::for_bash("-job=web", "nomad eval list -job=w", "w") == "web");
  CHECK(cli::for_bash("-job=web", "nomad eval list -job=", "") == "web");
  CHECK(cli::for_bash("web", "nomad stop w", "w") == "web");
}
