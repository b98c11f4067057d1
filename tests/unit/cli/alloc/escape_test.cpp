// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "cli/alloc/escape.h"

TEST_CASE("the escape character and a full stop leave a terminal's session", "[cli][exec]") {
  cli::Escape escape('~');
  CHECK(escape.take("ls ~/x\r") == "ls ~/x\r");
  CHECK(escape.take("~") == "");
  CHECK_FALSE(escape.left());
  CHECK(escape.take(".rest") == "");
  CHECK(escape.left());
}

TEST_CASE("an escape character that leads nowhere is carried", "[cli][exec]") {
  cli::Escape escape('~');
  CHECK(escape.take("~~x") == "~x");
  CHECK(escape.take("\n~a~.") == "\n~a~.");
  CHECK_FALSE(escape.left());
  cli::Escape none('\0');
  CHECK(none.take("\n~.") == "\n~.");
  CHECK_FALSE(none.left());
}
