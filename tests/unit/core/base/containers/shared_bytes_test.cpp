// SPDX-License-Identifier: MPL-2.0
#include "core/base/containers/shared_bytes.h"

#include <catch2/catch.hpp>

#include <string>

using core::SharedBytes;

TEST_CASE("shared bytes outlive their source, and copies have the same block", "[base][bytes]") {
  const std::string bytes = std::string("a\0b", 3) + std::string(70'000, 'c');
  SharedBytes first{std::string(bytes)};
  const auto second = first;
  CHECK(second.view().data() == first.view().data());
  first = {};
  CHECK(second.view() == bytes);
}

TEST_CASE("shared bytes are equal by their content", "[base][bytes]") {
  CHECK(SharedBytes("one") == SharedBytes("one"));
  CHECK_FALSE(SharedBytes("one") == SharedBytes("once"));
  CHECK(SharedBytes("") == SharedBytes());
  CHECK(SharedBytes("").empty());
}
