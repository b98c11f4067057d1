// SPDX-License-Identifier: MPL-2.0
#include "cli/text/nearest.h"

#include <catch2/catch.hpp>

TEST_CASE("the nearest word is the one that the fewest slips lead to", "[cli]") {
  const std::vector<std::string_view> known{"status", "stop", "run", "node", "validate"};
  CHECK(cli::nearest("statsu", known) == "status");
  CHECK(cli::nearest("stpo", known) == "stop");
  CHECK(cli::nearest("rnu", known) == "run");
  CHECK(cli::nearest("valdiate", known) == "validate");
}

TEST_CASE("what resembles nothing is not guessed at", "[cli]") {
  const std::vector<std::string_view> known{"status", "stop", "run"};
  CHECK(!cli::nearest("frobnicate", known));
  CHECK(!cli::nearest("", known));
  CHECK(!cli::nearest(std::string(1000, 's'), known));
}
