// SPDX-License-Identifier: MPL-2.0
#include "core/base/log.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <cstdio>

#include "core/base/text/utf8.h"

namespace core {
namespace {

constexpr std::array<std::string_view, 5> kLevels{"TRACE", "DEBUG", "INFO", "WARN", "ERROR"};

bool needs_quotes(std::string_view value) {
  return value.empty() || value.find_first_of(" \t\n\r\"=") != std::string_view::npos;
}

// C0 and C1 controls and DEL; separators of lines and paragraphs; marks that change the direction of text.
bool is_control(std::uint32_t c) {
  return c < 0x20 || (c >= 0x7f && c < 0xa0) || c == 0x200e || c == 0x200f || (c >= 0x2028 && c <= 0x202e) ||
         (c >= 0x2066 && c <= 0x2069);
}

// Users choose much of what is logged. Escapes whatever could end a line or command a terminal.
void append_text(std::string& out, std::string_view text, bool in_quotes) {
  for (std::size_t at = 0, size = 0; at < text.size(); at += std::max<std::size_t>(size, 1)) {
    size = utf8::character_size(text, at);
    std::uint32_t code = static_cast<unsigned char>(text[at]);
    if (size > 1) code &= 0xffU >> (size + 1);
    for (std::size_t i = 1; i < size; ++i)
      code = code << 6 | (static_cast<unsigned char>(text[at + i]) & 0x3fU);
    if (code == '\n' || code == '\r' || code == '\t') {
      out += code == '\n' ? "\\n" : code == '\r' ? "\\r" : "\\t";
    } else if (size == 0 || is_control(code)) {
      char escape[16];
      std::snprintf(escape, sizeof escape, size > 1 ? "\\u%04x" : "\\x%02x", code);
      out += escape;
    } else {
      if (in_quotes && (code == '"' || code == '\\')) out += '\\';
      out += text.substr(at, size);
    }
  }
}

void append_value(std::string& out, std::string_view value) {
  const bool in_quotes = needs_quotes(value);
  if (in_quotes) out += '"';
  append_text(out, value, in_quotes);
  if (in_quotes) out += '"';
}

}  // namespace

std::string_view to_string(Level level) { return kLevels[static_cast<std::size_t>(level)]; }

Result<Level> parse_level(std::string_view word) {
  std::string upper(word);
  std::transform(upper.begin(), upper.end(), upper.begin(), [](unsigned char c) { return std::toupper(c); });
  if (upper == "ERR") upper = "ERROR";
  for (std::size_t i = 0; i < kLevels.size(); ++i)
    if (kLevels[i] == upper) return static_cast<Level>(i);
  return Error{Errc::invalid, "Invalid log level: " + std::string(word) +
                                  ". Valid log levels are: [TRACE DEBUG INFO WARN ERR]"};
}

Logger Logger::named(std::string_view subsystem) const {
  if (sink_ == nullptr) return {};
  return Logger(*sink_, subsystem);
}

void Logger::write(Level level, std::string_view sentence, std::initializer_list<Pair> pairs) const {
  std::string text = subsystem_ + ": ";
  append_text(text, sentence, false);
  const char* separator = ": ";
  for (const auto& pair : pairs) {
    text += separator;
    text += pair.key;
    text += '=';
    append_value(text, pair.value);
    separator = " ";
  }
  sink_->write(level, text);
}

}  // namespace core
