// SPDX-License-Identifier: MPL-2.0
#include "core/base/json_members.h"

#include <catch2/catch.hpp>

using namespace core;

TEST_CASE("an object is written member by member, alone or behind a stored one", "[core][json]") {
  json::Writer w;
  JsonMembers(w).text("s", "a\"b\\\n\x01/é").add("n", -5).add("t", true).raw("j", "[1]").raw("z", {});
  CHECK(w.take() == "{\"s\":\"a\\\"b\\\\\\n\\u0001/é\",\"n\":-5,\"t\":true,\"j\":[1],\"z\":null}");

  w.begin_array();
  JsonMembers(w, R"({"a":1})").add("b", 2);
  JsonMembers(w, "{}").add("b", 2);
  w.end_array();
  CHECK(w.take() == R"([{"a":1,"b":2},{"b":2}])");
}

TEST_CASE("only very small and very large numbers are written with an exponent", "[core][json]") {
  const std::vector<double> numbers{1e-6, 1.5e-7,  -1e-10, 1e20,
                                    1e21, 123.456, 5e-324, -1.2345678901234567e-6};
  CHECK(to_json(numbers) ==
        "[0.000001,1.5e-7,-1e-10,100000000000000000000.0,1e21,123.456,5e-324,-0.0000012345678901234567]");
}
