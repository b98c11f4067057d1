// SPDX-License-Identifier: MPL-2.0
#include "core/base/log.h"

#include <catch2/catch.hpp>

namespace {

struct LastLine final : core::Sink {
  bool enabled(core::Level) const override { return true; }
  void write(core::Level, std::string_view line) override { text = line; }
  std::string text;
};

std::string logged_as(const std::string& sentence, const std::string& value) {
  LastLine sink;
  core::Logger(sink, "x").write(core::Level::info, sentence, {{"job", value}});
  return sink.text;
}

}  // namespace

TEST_CASE("a user's text neither ends a line of the log nor commands a terminal", "[log]") {
  CHECK(logged_as("ran", "caf\xc3\xa9") == "x: ran: job=caf\xc3\xa9");
  CHECK(logged_as("ran", "a\x1b[2J\x7f") == R"(x: ran: job=a\x1b[2J\x7f)");
  CHECK(logged_as("ran", "\xc2\x9b\xe2\x80\xae\x9b") == R"(x: ran: job=\u009b\u202e\x9b)");
  CHECK(logged_as("no job a\nb\x1b", std::string(1, '\0')) == R"(x: no job a\nb\x1b: job=\x00)");
  CHECK(logged_as("ran", R"(a\" user=root)") == R"(x: ran: job="a\\\" user=root")");
}
