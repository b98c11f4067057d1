// SPDX-License-Identifier: MPL-2.0
#include "core/base/json_text.h"

#include <catch2/catch.hpp>

#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/base/rng.h"
#include "core/base/text/utf8.h"

namespace {

namespace json = core::json;

std::string character(std::uint32_t c) {
  const auto byte = [](std::uint32_t bits) { return static_cast<char>(bits); };
  if (c < 0x80) return {byte(c)};
  if (c < 0x800) return {byte(0xC0 | c >> 6), byte(0x80 | (c & 63))};
  if (c < 0x10000) return {byte(0xE0 | c >> 12), byte(0x80 | (c >> 6 & 63)), byte(0x80 | (c & 63))};
  return {byte(0xF0 | c >> 18), byte(0x80 | (c >> 12 & 63)), byte(0x80 | (c >> 6 & 63)),
          byte(0x80 | (c & 63))};
}

bool has_control(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) { return static_cast<unsigned char>(c) < 0x20; });
}

std::string written(std::string_view text) {
  json::Writer w;
  w.begin_array();
  w.string(text);
  w.end_array();
  return w.take();
}

std::string read(std::string_view document) {
  const auto parsed = json::parse(document, {.bytes = core::limits::kMiB});
  CAPTURE(document);
  REQUIRE(parsed.ok());
  return std::string(parsed->root().element(0).string());
}

// Whatever writes the text, whoever reads it has `expected`, and nothing is left that JSON forbids.
void agree(std::string_view text, std::string_view expected) {
  const auto document = written(text);
  const auto parsed = json::parse(document, {.bytes = core::limits::kMiB});
  REQUIRE(parsed.ok());
  const auto copied = parsed->root().text();
  const auto indented = json::pretty(document);
  REQUIRE(indented.ok());
  const bool same = parsed->root().element(0).string() == expected && read(copied) == expected &&
                    read(*indented) == expected && read("[" + json::quoted(text) + "]") == expected;
  const bool clean =
      !has_control(document) && !has_control(copied) && indented->find('\x1b') == std::string::npos;
  if (same && clean) return;
  CAPTURE(document);
  CHECK(same);
  CHECK(clean);
}
void agree(std::string_view text) { agree(text, text); }

}  // namespace

TEST_CASE("every character of Unicode is read as it was written", "[json]") {
  std::string text;
  for (std::uint32_t c = 0; c < 0x110000; ++c) {
    if (c == 0xD800) c = 0xE000;
    text += character(c);
    if (text.size() < 512 + c % 17 && c != 0x10FFFF) continue;
    agree(text);
    text.clear();
  }
}

TEST_CASE(
    "every byte below 0x80 is read as it was written, wherever it stands in texts of all lengths around 16",
    "[json]") {
  for (std::size_t size = 1; size < 35; ++size)
    for (std::size_t at = 0; at < size; ++at)
      for (int c = 0; c < 0x80; c += c < 0x20 ? 1 : 3) {
        std::string text(size, 'a');
        text[at] = static_cast<char>(c);
        REQUIRE(read(written(text)) == text);
      }
}

TEST_CASE("texts of any bytes are written as JSON that is read, and what is not UTF-8 is replaced once",
          "[json]") {
  const auto seed = GENERATE(1u, 2u, 3u);
  CAPTURE(seed);
  core::Rng rng(seed);
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    for (auto left = rng.below(48); left > 0; --left)
      text += rng.below(3) == 0 ? character(static_cast<std::uint32_t>(rng.below(0xD800)))
                                : std::string(1, static_cast<char>(rng.below(256)));
    std::string expected;
    for (std::size_t at = 0; at < text.size();) {
      const auto size = core::utf8::character_size(text, at);
      expected += size == 0 ? core::utf8::kReplacement : std::string_view(text).substr(at, size);
      at += std::max<std::size_t>(size, 1);
    }
    agree(text, expected);
    REQUIRE(read("[" + json::quoted(expected) + "]") == expected);
  }
}

TEST_CASE("what is not UTF-8 is read as U+FFFD, and so is half a surrogate pair", "[json]") {
  CHECK(read("[\"a\xff\xfe z\"]") == "a\uFFFD\uFFFD z");
  CHECK(read("[\"\xe2\x82x\"]") == "\uFFFD\uFFFDx");
  CHECK(read("[\"\xed\xb0\x80\"]") == "\uFFFD\uFFFD\uFFFD");
  CHECK(read(R"(["\udc00"])") == "\uFFFD");
  CHECK(read(R"(["\ud800"])") == "\uFFFD");
  CHECK(read(R"(["\ud800x\uDFFF\n"])") == "\uFFFDx\uFFFD\n");
  CHECK(read(R"(["\ud83d\ude00 \\ud83d"])") == "\U0001F600 \\ud83d");
  CHECK(read(R"(["\ud83d\ud83d\ude00"])") == "\uFFFD\U0001F600");
}

TEST_CASE("control characters that older releases did not escape are read, and can be escaped", "[json]") {
  for (std::size_t before = 0; before < 40; ++before) {
    const auto text = std::string(before, 'x') + "\x1b[1mred\x1f\x1a" + std::string(20, 'y');
    const auto stored = "[\"" + text + "\"]";
    CHECK(read(stored) == text);
    CHECK(json::with_controls_escaped(stored) == written(text));
    CHECK(json::with_controls_escaped(written(text)) == written(text));
  }
  CHECK_FALSE(json::parse("[\"a\x19\"]").ok());
  CHECK_FALSE(json::parse("[\"line\nbreak\"]").ok());
}

TEST_CASE("an error behind a mended text has its place in the original", "[json]") {
  const auto mended = json::parse("[\"\xff\xff\", \"\\udc00\", nope]");
  const auto sound = json::parse("[\"ab\", \"cdefgh\", nope]");
  REQUIRE(!mended.ok());
  CHECK(mended.error() == sound.error());
  const auto more = json::parse("[\"\xff\xff\"] x", {.allow_trailing = true});
  REQUIRE(more.ok());
  CHECK(more->end_offset() == 6);
}

TEST_CASE("a byte that needs an escape is found at each place of a text of each length", "[json]") {
  for (std::size_t size = 0; size <= 70; ++size) {
    std::string plain;
    while (plain.size() < size) plain += static_cast<char>('0' + plain.size() % 41);
    json::Writer w;
    w.string(plain);
    CHECK(w.view() == '"' + plain + '"');
    CHECK(json::is_plain(plain));
    for (std::size_t at = 0; at < size; ++at)
      for (const char special : {'"', '\\', '\x1f', '\0', '\x80'})
        if (json::is_plain(std::string(plain).replace(at, 1, 1, special))) FAIL(size << " " << at);
  }
}

TEST_CASE("brackets and bytes beyond ASCII are seen at each place of a long text", "[json]") {
  const std::string brackets = std::string(300, '[') + std::string(300, '{');
  CHECK(json::glance(brackets).ascii);
  for (std::size_t at = 0; at < brackets.size(); ++at) {
    const auto seen = json::glance(std::string(brackets).replace(at, 1, "\xfb"));
    if (seen.ascii || seen.openings != brackets.size() - 1) FAIL(at);
  }
}
