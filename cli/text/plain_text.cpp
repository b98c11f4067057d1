// SPDX-License-Identifier: MPL-2.0
#include "cli/text/plain_text.h"

#include <charconv>
#include <cstdint>
#include <cstdio>

namespace cli {
namespace {

struct Character {
  std::uint32_t code = 0;
  std::size_t bytes = 1;
  bool valid = true;
};

Character first_of(std::string_view text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const auto lead = byte(0);
  if (lead < 0x80) return {lead, 1, true};
  const std::size_t bytes = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
  if (lead < 0xc2 || lead > 0xf4 || text.size() < bytes) return {lead, 1, false};
  std::uint32_t code = lead & (0xff >> (bytes + 1));
  for (std::size_t i = 1; i < bytes; ++i) {
    if ((byte(i) & 0xc0) != 0x80) return {lead, 1, false};
    code = code << 6 | (byte(i) & 0x3f);
  }
  return {code, bytes, true};
}

// C0 and C1 control characters, DEL; line and paragraph separators; marks that change the direction of text.
bool controls(std::uint32_t c) {
  return c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x2028 && c <= 0x202e) ||
         (c >= 0x2066 && c <= 0x2069) || c == 0x200e || c == 0x200f;
}

std::string escape(std::uint32_t code) {
  if (code == '\n') return "\\n";
  if (code == '\t') return "\\t";
  if (code == '\r') return "\\r";
  char text[16];
  std::snprintf(text, sizeof text, "\\u%04x", code);
  return text;
}

// Whether a JSON escape sequence (the part after the backslash) stands for a control character.
bool escapes_control(std::string_view escape) {
  if (!escape.starts_with('u'))
    return !escape.empty() && std::string_view("nrtbf").find(escape[0]) != std::string_view::npos;
  std::uint32_t code = 0;
  const auto digits = escape.substr(1, 4);
  std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
  return controls(code);
}

template <class Keep>
std::string plain(std::string_view text, Keep keep) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const auto c = first_of(text.substr(at));
    if (!c.valid)
      out += "\xef\xbf\xbd";  // U+FFFD
    else if (controls(c.code) && !keep(c.code))
      out += escape(c.code);
    else
      out += text.substr(at, c.bytes);
    at += c.bytes;
  }
  return out;
}

}  // namespace

std::string plain_lines(std::string_view text) {
  return plain(text, [](std::uint32_t c) { return c == '\n' || c == '\t'; });
}

std::string plain_word(std::string_view text) {
  return plain(text, [](std::uint32_t) { return false; });
}

std::string plain_json(std::string_view json, bool shown) {
  std::string out;
  out.reserve(json.size());
  bool quoted = false;
  for (std::size_t at = 0; at < json.size();) {
    // Nearly all is printable ASCII, which is copied in one piece.
    const auto begin = at;
    for (; at < json.size() && json[at] >= ' ' && json[at] <= '~' && json[at] != '\\'; ++at)
      if (json[at] == '"') quoted = !quoted;
    out += json.substr(begin, at - begin);
    if (at == json.size()) break;
    const auto c = first_of(json.substr(at));
    const auto next = at + 1 < json.size() ? json[at + 1] : '\0';
    if (quoted && c.code == '\\') {
      out += shown && escapes_control(json.substr(at + 1)) ? "\\\\" : "\\";
      out += next;
      at += 2;
      continue;
    }
    if (quoted && controls(c.code))
      out += (shown ? "\\" : "") + escape(c.code);
    else
      out += json.substr(at, c.bytes);
    at += c.bytes;
  }
  return out;
}

}  // namespace cli
