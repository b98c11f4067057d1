// SPDX-License-Identifier: MPL-2.0
#include "store/state/splice.h"

#include <catch2/catch.hpp>

using namespace store::state;

TEST_CASE("members are cut out of an object whatever their values look like", "[state][splice]") {
  CHECK(without("{}", {"a"}) == "{}");
  CHECK(without(R"({"a":1})", {"a"}) == "{}");
  CHECK(without(R"({"a":1,"b":2})", {"a"}) == R"({"b":2})");
  CHECK(without(R"({"a":1,"b":2})", {"b"}) == R"({"a":1})");
  CHECK(without(R"({"a":1,"b":2,"c":3})", {"b"}) == R"({"a":1,"c":3})");
  CHECK(without(R"({"a":{"b":[1,{"b":2}]},"b":"}],{\"b\":","c":null})", {"b"}) ==
        R"({"a":{"b":[1,{"b":2}]},"c":null})");
  CHECK(without(R"({"a":"x\\","b":true})", {"c"}) == R"({"a":"x\\","b":true})");
}
