// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/resources/held.h"

#include <catch2/catch.hpp>

#include <string>

using namespace core;
using core::model::CoreSet;

TEST_CASE("a list of cores is read and written as Linux does", "[model][cores]") {
  CHECK(CoreSet::parse("0-3,7\n")->list() == std::vector<CoreSet::Core>{0, 1, 2, 3, 7});
  CHECK(CoreSet::parse("7, 2-3,3")->text() == "2-3,7");
  CHECK(CoreSet::parse("")->empty());
  CHECK(CoreSet({5, 4, 9}).text() == "4-5,9");
  CHECK(CoreSet::parse("0-8191")->size() == 8192);
  for (const char* bad :
       {"a", "3-1", "-1", "1-", "1-2-3", "8192", "99999999999", "0-8191,0", "0-8191,0-8191"}) {
    CAPTURE(bad);
    REQUIRE_FALSE(CoreSet::parse(bad).ok());
    CHECK(CoreSet::parse(bad).error().detail.find("is not a list of processor cores") != std::string::npos);
  }
}

TEST_CASE("sets of cores are put together and taken apart", "[model][cores]") {
  const CoreSet low({0, 1, 2}), high({2, 3});
  CHECK(low.with(high).text() == "0-3");
  CHECK(low.without(high).text() == "0-1");
  CHECK(low.meets(high));
  CHECK_FALSE(low.without(high).meets(high));
  CHECK(to_json(low) == "\"0-2\"");
  CHECK(from_json<CoreSet>("\"1,3\"")->contains(3));
}
