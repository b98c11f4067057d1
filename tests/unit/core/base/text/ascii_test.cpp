// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/ascii.h"

#include <catch2/catch.hpp>

using namespace core::ascii;
using Pieces = std::vector<std::string_view>;

TEST_CASE("only ASCII letters change their case", "[core][base]") {
  CHECK(lower("@AZ[ az \u00c4") == "@az[ az \u00c4");
  CHECK(same_word("Content-Type", "content-TYPE"));
  CHECK_FALSE(same_word("a", "ab"));
}

TEST_CASE("trimming takes characters from both ends only", "[core][base]") {
  CHECK(trim(" \t a b\r\n") == "a b");
  CHECK(trim(" \n").empty());
  CHECK(trim("-- a-", "-") == " a");
}

TEST_CASE("splitting keeps empty pieces, and fields have none", "[core][base]") {
  CHECK(split("a,,b,", ',') == Pieces{"a", "", "b", ""});
  CHECK(split("", ',') == Pieces{""});
  CHECK(fields(" a \tb\n") == Pieces{"a", "b"});
  CHECK(fields(",,", ",").empty());
}
