// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/base64.h"

#include <catch2/catch.hpp>

using namespace core;

TEST_CASE("base64 is padded, and reads back as the same bytes", "[core][base]") {
  CHECK(to_base64("f") == "Zg==");
  CHECK(to_base64("fo") == "Zm8=");
  CHECK(to_base64("\xfb\xff\xfe") == "+//+");
  std::string bytes;
  for (int i = 0; i <= 256; ++i, bytes += static_cast<char>(i)) CHECK(from_base64(to_base64(bytes)) == bytes);
}

TEST_CASE("the spare bits of base64's last digit are ignored, as Go ignores them", "[core][base]") {
  CHECK(from_base64("Zh==") == "f");
  CHECK(from_base64("Zm9=") == "fo");
}

TEST_CASE("text that is not base64 is refused", "[core][base]") {
  const auto* const text = GENERATE("Zg", "Zg=", "====", "Z===", "Zg==Zg==", "Z g=", "AAA\xc3", "AA-_");
  CHECK_FALSE(from_base64(text));
}
