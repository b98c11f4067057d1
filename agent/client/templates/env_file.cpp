// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/env_file.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "core/base/text/ascii.h"
#include "core/base/text/utf8.h"

namespace agent::client {
namespace {

bool is_name(std::string_view text) {
  return !text.empty() && std::isdigit(static_cast<unsigned char>(text[0])) == 0 &&
         std::all_of(text.begin(), text.end(), [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '/';
         });
}

bool is_blank(char c) { return c == ' ' || c == '\t'; }

// Removes "\uXXXX" from the beginning of `text`.
std::optional<unsigned> take_code_unit(std::string_view& text) {
  constexpr std::size_t kSize = 6;
  unsigned unit = 0;
  if (text.size() < kSize || !text.starts_with("\\u") ||
      std::from_chars(text.data() + 2, text.data() + kSize, unit, 16).ptr != text.data() + kSize)
    return std::nullopt;
  text.remove_prefix(kSize);
  return unit;
}

std::string as_utf8(unsigned point) {
  if (point < 0x80) return {static_cast<char>(point)};
  const int following = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  std::string out(1, static_cast<char>((0xFF80 >> following & 0xF0) | point >> (6 * following)));
  for (int i = following - 1; i >= 0; --i) out += static_cast<char>(0x80 | (point >> (6 * i) & 0x3F));
  return out;
}

// Removes an escape from the beginning of `text`, and returns what it stands for.
core::Result<std::string> take_escape(std::string_view& text) {
  constexpr std::string_view kLetters = "\"\\/bfnrt$'", kMeanings = "\"\\/\b\f\n\r\t$'";
  if (text.size() < 2) return core::invalid("a quote is not closed");
  if (const auto known = kLetters.find(text[1]); known != kLetters.npos) {
    text.remove_prefix(2);
    return std::string(1, kMeanings[known]);
  }
  if (text[1] != 'u')
    return core::invalid(
        "invalid escape sequence between double quotes; write two backslashes, or use single quotes");
  const auto first = take_code_unit(text);
  if (!first) return core::invalid("\\u is not followed by four hexadecimal digits");
  if (*first < 0xD800 || *first > 0xDFFF) return as_utf8(*first);
  const auto second = take_code_unit(text);
  if (*first > 0xDBFF || !second || *second < 0xDC00 || *second > 0xDFFF)
    return core::invalid("\\u gives half of a surrogate pair");
  return as_utf8(0x10000 + ((*first - 0xD800) << 10) + (*second - 0xDC00));
}

// Removes a quoted part from the beginning of `text`, and returns its content.
core::Result<std::string> take_quoted(std::string_view& text) {
  const char quote = text.front();
  std::string out;
  for (text.remove_prefix(1); !text.starts_with(quote);) {
    if (text.empty()) return core::invalid("a quote is not closed");
    if (quote == '"' && text.front() == '\\') {
      TRY(const auto character, take_escape(text));
      out += character;
    } else {
      out += text.front();
      text.remove_prefix(1);
    }
  }
  text.remove_prefix(1);
  return out;
}

// Quoted and unquoted parts may follow each other, as in a shell: a"b c"d.
core::Result<std::string> value_of(std::string_view text) {
  std::string out;
  std::size_t wanted = 0;  // length without trailing blanks of an unquoted part
  for (bool in_word = false; !text.empty() && (in_word || text.front() != '#');) {
    if (text.front() == '\'' || text.front() == '"') {
      TRY(const auto part, take_quoted(text));
      wanted = (out += part).size();
      in_word = false;
      continue;
    }
    out += text.front();
    in_word = !is_blank(text.front());
    if (in_word) wanted = out.size();
    text.remove_prefix(1);
  }
  out.resize(wanted);
  if (out.find('\0') != out.npos) return core::invalid("a value holds a zero byte");
  return out;
}

}  // namespace

core::Result<std::map<std::string, std::string>> parse_env_file(std::string_view text) {
  std::map<std::string, std::string> out;
  text = core::utf8::without_mark(text);
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF"))
    return core::invalid("the file is in UTF-16, but must be in UTF-8");
  for (std::size_t number = 1; !text.empty(); ++number) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    line = core::ascii::trim(line);
    const auto where = "line " + std::to_string(number);
    if (line.find('\r') != line.npos)
      return core::invalid(where + " holds a carriage return; lines must end with a line feed");
    if (line.empty() || line.starts_with('#')) continue;
    const auto sign = line.find('=');
    if (sign == line.npos) return core::invalid(where + " is not KEY=value");
    auto name = core::ascii::trim(line.substr(0, sign));
    if (name.starts_with("export ") || name.starts_with("export\t")) name = core::ascii::trim(name.substr(6));
    if (!is_name(name)) return core::invalid(where + " has no valid name before \"=\"");
    auto value = value_of(core::ascii::trim(line.substr(sign + 1)));
    if (!value.ok()) return core::within(where, value.error());
    out.insert_or_assign(std::string(name), std::move(*value));
  }
  return out;
}

}  // namespace agent::client
