// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/plain_name.h"

#include <catch2/catch.hpp>

#include <set>

TEST_CASE("every byte has a plain name of its own", "[base]") {
  std::set<std::string> names;
  for (int byte = 0; byte < 256; ++byte) {
    const auto name = core::plain_name(std::string(1, static_cast<char>(byte)), ".");
    CHECK(names.insert(name).second);
    CHECK(name.find_first_of("/ \n") == name.npos);
  }
  CHECK(core::plain_name("web-1_a") == "web-1_a");
  CHECK(core::plain_name("a.b/c[2]", "[]") == "a~2eb~2fc[2]");
  CHECK(core::plain_name("a~2fb") != core::plain_name("a/b"));
}
