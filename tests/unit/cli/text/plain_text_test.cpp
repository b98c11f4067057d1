// SPDX-License-Identifier: MPL-2.0
#include "cli/text/plain_text.h"

#include <catch2/catch.hpp>

#include "cli/api.h"
#include "cli/text/output.h"

TEST_CASE("control characters of all kinds are shown as escapes", "[cli]") {
  CHECK(cli::plain_word("a\nb\tc\x1b[31m\a") == R"(a\nb\tc\u001b[31m\u0007)");
  CHECK(cli::plain_word("\x7f \xc2\x9b \xe2\x80\xae \xe2\x80\xa8") == R"(\u007f \u009b \u202e \u2028)");
  CHECK(cli::plain_word("M\xc3\xbcller \xe2\x9c\x93 \xf0\x9f\x98\x80") ==
        "M\xc3\xbcller \xe2\x9c\x93 \xf0\x9f\x98\x80");
  CHECK(cli::plain_word("a\x9b"
                        "b\xff") ==
        "a\xef\xbf\xbd"
        "b\xef\xbf\xbd");
  CHECK(cli::plain_lines("a\nb\tc\r") == "a\nb\tc\\r");
}

TEST_CASE("a cell stays one cell, whatever is in it", "[cli]") {
  CHECK(cli::table({{"ID", "Status"}, {"web\nbank  running", "dead"}}) ==
        "ID                  Status\nweb\\nbank  running  dead");
  CHECK(cli::key_values({{"Name", "web\nStatus = running"}}) == "Name = web\\nStatus = running");
}

TEST_CASE("what is decoded for showing holds no control characters, whatever way JSON writes them", "[cli]") {
  const auto document = core::json::parse(R"({"a\nb":"x\ny\u001b[1m\u009b\"\\\u00e9\/"})");
  REQUIRE(document.ok());
  std::map<std::string, std::string> out;
  REQUIRE(cli::decode_shown(document->root(), out).ok());
  REQUIRE(out.size() == 1);
  CHECK(out.begin()->first == R"(a\nb)");
  CHECK(out.begin()->second == "x\\ny\\u001B[1m\\u009b\"\\\xc3\xa9/");
}

TEST_CASE("JSON is printed without control characters and means the same", "[cli]") {
  const std::string text = "{\"a\":\"\xc2\x9b\x7f\xe2\x80\xae\\n\"}";
  const auto plain = cli::plain_json(text, false);
  CHECK(plain == R"({"a":"\u009b\u007f\u202e\n"})");
  CHECK(core::json::parse(plain)->root().text() == core::json::parse(text)->root().text());
}
