// SPDX-License-Identifier: MPL-2.0
#include "cli/text/readable_error.h"

#include <catch2/catch.hpp>

#include "core/model/job/job.h"

TEST_CASE("a refusal is shown as the agent's sentence", "[cli]") {
  const auto [raw, wanted] = GENERATE(table<std::string, std::string>({
      {"Error: Unexpected response code: 500 (no node (of 3) fits)", "Error: no node (of 3) fits"},
      {"Unexpected response code: 400 (missing closing ): `(`)", "missing closing ): `(`"},
      {"Unexpected response code: 400 (open ( here)", "open ( here"},
      {"A: Unexpected response code: 409 (busy). Try (later)", "A: busy. Try (later)"},
      {"Unexpected response\n  code: 500 (a: Unexpected response code: 404 (b))", "a: b"},
      {"Unexpected response code: 403 (Permission denied)", "the agent refuses: Permission denied"},
      {"Unexpected response code: 502 ()", "the answer has the HTTP status 502 and no text"},
      {"Unexpected response code: 500 (caf\xE9", "caf\xE9"},
      {"\nplain text\n\n\t* with a list\n", "\nplain text\n\n\t* with a list\n"},
      {"", ""},
  }));
  CHECK(cli::readable_error(raw) == wanted);
  CHECK(cli::readable_error("Unexpected response code: 502 (<html>)").find("html") == std::string::npos);
}

TEST_CASE("nested lists of errors become one line for each fault", "[cli]") {
  using core::model::multi_error;
  const auto nested = [](const std::string& where, const std::vector<std::string>& faults) {
    return where + " validation failed: " + multi_error(faults);
  };
  const auto one = multi_error({nested("Task group g", {nested("Task t", {"a"})})});
  CHECK(cli::readable_error("Error: Unexpected response code: 500 (" + one + ")") ==
        "Error: Task group g: Task t: a");
  const auto many = multi_error({nested("Task group g", {nested("Task t", {"a", "b\n  ^"}), "c"}), "d"});
  CHECK(cli::readable_error("Error: " + many) ==
        "Error:\n  * Task group g: Task t: a\n  * Task group g: Task t: b\n  ^\n  * Task group g: c\n  * d");
  CHECK(cli::readable_error("Errors:\n" + multi_error({"a"})) == "Errors:\n  * a");
  CHECK(cli::readable_error("f:1: " + nested("Task t", {"a"}) + "f:2: " + nested("Task u", {"b"})) ==
        "f:1: Task t: a\nf:2: Task u: b");
}
