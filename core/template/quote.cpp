// SPDX-License-Identifier: MPL-2.0
#include "core/template/quote.h"

#include <charconv>
#include <cstdio>

#include "core/base/text/utf8.h"

namespace core::tmpl {
namespace {

constexpr std::string_view kEscapes = "abfnrtv", kEscaped = "\a\b\f\n\r\t\v";

// Reads the digits of an escape (\x41, \u00e9, \101) and moves `at` after them.
std::optional<std::uint32_t> coded(std::string_view text, std::size_t& at, std::size_t digits, int base) {
  std::uint32_t out = 0;
  const auto* begin = text.data() + at;
  if (at + digits > text.size()) return std::nullopt;
  const auto [end, code] = std::from_chars(begin, begin + digits, out, base);
  if (code != std::errc{} || end != begin + digits) return std::nullopt;
  at += digits;
  return out;
}

}  // namespace

std::uint32_t character_at(std::string_view text, std::size_t at) {
  const auto size = utf8::character_size(text, at);
  if (size == 0) return 0xFFFD;
  const auto byte = [&](std::size_t i) {
    return static_cast<std::uint32_t>(static_cast<unsigned char>(text[at + i]));
  };
  if (size == 1) return byte(0);
  std::uint32_t out = byte(0) & (0x7Fu >> size);
  for (std::size_t i = 1; i < size; ++i) out = out << 6 | (byte(i) & 0x3F);
  return out;
}

void append_character(std::string& out, std::uint32_t c) {
  if (c > 0x10FFFF || (c >= 0xD800 && c < 0xE000)) c = 0xFFFD;
  const auto tail = [&](int shift) { out += static_cast<char>(0x80 | (c >> shift & 0x3F)); };
  if (c < 0x80) return void(out += static_cast<char>(c));
  if (c < 0x800) return void(out += static_cast<char>(0xC0 | c >> 6)), tail(0);
  if (c < 0x10000) return void(out += static_cast<char>(0xE0 | c >> 12)), tail(6), tail(0);
  out += static_cast<char>(0xF0 | c >> 18);
  tail(12), tail(6), tail(0);
}

std::string quoted_as_go(std::string_view text, bool ascii, char mark) {
  std::string out(1, mark);
  char code[16];
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    const auto size = utf8::character_size(text, at);
    const auto known = c == '\0' ? kEscaped.npos : kEscaped.find(c);
    if (c == mark || c == '\\') {
      out += '\\', out += c;
    } else if (known != kEscaped.npos) {
      out += '\\', out += kEscapes[known];
    } else if (size == 0 || (size == 1 && (static_cast<unsigned char>(c) < 0x20 || c == 0x7F))) {
      std::snprintf(code, sizeof code, "\\x%02x", static_cast<unsigned>(static_cast<unsigned char>(c)));
      out += code;
    } else if (const auto character = character_at(text, at);
               size > 1 && (ascii || (character >= 0x80 && character < 0xA0) || character == 0x2028 ||
                            character == 0x2029 || character == 0xFEFF)) {
      std::snprintf(code, sizeof code, character > 0xFFFF ? "\\U%08x" : "\\u%04x",
                    static_cast<unsigned>(character));
      out += code;
    } else {
      out += text.substr(at, size);
    }
    at += size == 0 ? 1 : size;
  }
  return out + mark;
}

std::optional<std::string> unquoted(std::string_view literal) {
  const char mark = literal.front();
  const auto text = literal.substr(1, literal.size() - 2);
  if (mark == '`') {
    std::string out(text);
    std::erase(out, '\r');
    return out;
  }
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    if (text[at] != '\\') {
      out += text[at++];
      continue;
    }
    if (++at >= text.size()) return std::nullopt;
    const char c = text[at++];
    if (const auto known = kEscapes.find(c); known != kEscapes.npos) {
      out += kEscaped[known];
    } else if (c == '\\' || c == mark) {
      out += c;
    } else if (c == 'u' || c == 'U') {
      const auto character = coded(text, at, c == 'u' ? 4 : 8, 16);
      if (!character || *character > 0x10FFFF || (*character >= 0xD800 && *character < 0xE000))
        return std::nullopt;
      append_character(out, *character);
    } else {
      if (c != 'x') --at;
      const auto byte = c == 'x' ? coded(text, at, 2, 16) : coded(text, at, 3, 8);
      if (!byte || *byte > 255) return std::nullopt;
      out += static_cast<char>(*byte);
    }
  }
  return out;
}

}  // namespace core::tmpl
