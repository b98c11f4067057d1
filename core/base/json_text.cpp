// SPDX-License-Identifier: MPL-2.0
#include "core/base/json_text.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstdint>
#include <cstring>

#include "core/base/text/utf8.h"

namespace core::json {
namespace {

constexpr std::uint64_t repeat(std::uint64_t byte) { return byte * 0x0101010101010101; }

template <class Word>
Word load(std::string_view text, std::size_t at) {
  Word word = 0;
  std::memcpy(&word, text.data() + at, sizeof word);
  return word;
}

// The eight bytes at the offset; after the end of the text, spaces.
std::uint64_t word_at(std::string_view text, std::size_t at) {
  auto word = repeat(' ');
  if (text.size() - at >= sizeof word) return load<std::uint64_t>(text, at);
  // A copy of a length that is not known when compiling is a call, and stalls the load that follows it.
  for (auto i = text.size(); i > at; --i) word = word << 8 | static_cast<unsigned char>(text[i - 1]);
  return word;
}

// Not zero if a byte of the word is below `limit`, which is at most 0x80.
constexpr std::uint64_t has_below(std::uint64_t word, std::uint64_t limit) {
  return (word - repeat(limit)) & ~word & repeat(0x80);
}

// Not zero if a byte of the word is not ASCII, or needs an escape.
constexpr std::uint64_t special_bytes(std::uint64_t word) {
  return (word & repeat(0x80)) | has_below(word, 0x20) | has_below(word ^ repeat('"'), 1) |
         has_below(word ^ repeat('\\'), 1);
}

// 1 in each byte of the word that is `byte`, 0 in the others.
constexpr std::uint64_t ones_at(std::uint64_t word, std::uint64_t byte) {
  const auto other = word ^ repeat(byte);
  return (~(((other & repeat(0x7f)) + repeat(0x7f)) | other) & repeat(0x80)) >> 7;
}

struct Nesting {
  std::size_t depth = 0;
  bool in_string = false;

  // Takes eight bytes at once, unless they have an escape, or may pass the limit or close what is not open.
  bool skip(std::uint64_t word, std::size_t limit) {
    // A product with repeat(1) has in each byte the sum of the bytes up to it.
    const auto quotes = ones_at(word, '"') * repeat(1) + (in_string ? repeat(1) : 0);
    const auto count = [&](char brace) {  // of it and its square bracket, which differs in one bit
      return (ones_at(word | repeat(0x20), static_cast<std::uint64_t>(brace)) & ~quotes) * repeat(1) >> 56;
    };
    const auto opened = count('{'), closed = count('}');
    if (ones_at(word, '\\') != 0 || depth + opened > limit || closed > depth) return false;
    depth = depth + opened - closed;
    in_string = (quotes >> 56 & 1) != 0;
    return true;
  }
};

void append_escape(std::string& out, unsigned char c) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  out.append("\\u00").append(1, kHex[c >> 4]).append(1, kHex[c & 15]);
}

void append_quoted(std::string& out, char c) {
  switch (c) {
    case '"':
      out += "\\\"";
      return;
    case '\\':
      out += "\\\\";
      return;
    case '\b':
      out += "\\b";
      return;
    case '\f':
      out += "\\f";
      return;
    case '\n':
      out += "\\n";
      return;
    case '\r':
      out += "\\r";
      return;
    case '\t':
      out += "\\t";
      return;
    default:
      break;
  }
  if (static_cast<unsigned char>(c) < 0x20)
    append_escape(out, static_cast<unsigned char>(c));
  else
    out += c;
}

bool was_left(char c) {
  return static_cast<unsigned char>(c) >= 0x1a && static_cast<unsigned char>(c) < 0x20;
}

// The number of `\uXXXX` at the offset, or 0.
unsigned escaped_unit(std::string_view json, std::size_t at) {
  constexpr std::size_t kBytes = 6;
  if (json.size() - at < kBytes || json[at] != '\\' || json[at + 1] != 'u') return 0;
  unsigned unit = 0;
  const auto* const end = json.data() + at + kBytes;
  return std::from_chars(json.data() + at + 2, end, unit, 16).ptr == end ? unit : 0;
}

// How much of the JSON an escape takes, and whether it is half a surrogate pair.
struct Escape {
  std::size_t size;
  bool half = false;
};
Escape escape_at(std::string_view json, std::size_t at) {
  const auto unit = escaped_unit(json, at);
  if (unit < 0xD800 || unit > 0xDFFF) return {std::min<std::size_t>(2, json.size() - at)};
  const auto low = unit < 0xDC00 ? escaped_unit(json, at + 6) : 0;
  if (low >= 0xDC00 && low <= 0xDFFF) return {12};
  return {6, true};
}

// Appends the repaired character or escape at the offset, and returns how many bytes of the original it
// took.
std::size_t mend_at(std::string& out, std::string_view json, std::size_t at) {
  if (json[at] == '\\') {
    const auto escape = escape_at(json, at);
    out.append(escape.half ? utf8::kReplacement : json.substr(at, escape.size));
    return escape.size;
  }
  if (was_left(json[at])) {
    append_escape(out, static_cast<unsigned char>(json[at]));
    return 1;
  }
  const auto size = utf8::character_size(json, at);
  out.append(size == 0 ? utf8::kReplacement : json.substr(at, size));
  return std::max<std::size_t>(size, 1);
}

}  // namespace

Glance glance(std::string_view text) {
  Glance out;
  unsigned char seen = 0;
  const auto count = [&](const char* bytes, std::size_t size) {
    unsigned char openings = 0, bits = 0;
    for (std::size_t i = 0; i < size; ++i) {
      bits |= static_cast<unsigned char>(bytes[i]);
      openings += (bytes[i] | 0x20) == '{';  // or '[', which differs in that bit
    }
    seen |= bits;
    out.openings += openings;
  };
  // The compiler uses vector instructions for blocks of a known size.
  constexpr std::size_t kBlock = 64;
  for (; text.size() >= kBlock; text.remove_prefix(kBlock)) count(text.data(), kBlock);
  count(text.data(), text.size());
  out.ascii = seen < 0x80;
  return out;
}

std::string place(std::string_view text, std::size_t offset) {
  std::size_t line = 1, column = 1;
  for (std::size_t i = 0; i < offset && i < text.size(); ++i) {
    ++column;
    if (text[i] == '\n') {
      ++line;
      column = 1;
    }
  }
  return "line " + std::to_string(line) + ", column " + std::to_string(column) + " (offset " +
         std::to_string(offset) + ")";
}

// RapidJSON does not limit the depth. Counting brackets outside strings first costs a fraction of the parse
// and keeps the parser, which recurses, within the stack.
Status check_depth(std::string_view text, const Glance& seen, std::size_t limit) {
  if (seen.openings <= limit) return ok_status();
  static_assert(std::endian::native == std::endian::little);
  constexpr auto kWord = sizeof(std::uint64_t);
  Nesting at;
  for (std::size_t i = 0; i < text.size(); ++i) {
    while (text.size() - i > kWord && at.skip(load<std::uint64_t>(text, i), limit)) i += kWord;
    const char c = text[i];
    if (c == '"') at.in_string = !at.in_string;
    if (at.in_string) {
      if (c == '\\') ++i;
      continue;
    }
    if ((c == '{' || c == '[') && ++at.depth > limit)
      return Error{Errc::invalid,
                   place(text, i) + ": nested deeper than " + std::to_string(limit) + " levels"};
    if ((c == '}' || c == ']') && at.depth > 0) --at.depth;
  }
  return ok_status();
}

// Most texts are short. Their end is read in words that overlap, not byte by byte.
bool is_plain(std::string_view text) {
  const auto size = text.size();
  if (size < sizeof(std::uint32_t)) return special_bytes(word_at(text, 0)) == 0;
  if (size < sizeof(std::uint64_t)) {
    const std::uint64_t first = load<std::uint32_t>(text, 0);
    return special_bytes(first << 32 | load<std::uint32_t>(text, size - sizeof(std::uint32_t))) == 0;
  }
  auto special = special_bytes(load<std::uint64_t>(text, size - sizeof(std::uint64_t)));
  for (std::size_t at = 0; at + sizeof special < size; at += sizeof special)
    special |= special_bytes(load<std::uint64_t>(text, at));
  return special == 0;
}

std::string quoted(std::string_view text) {
  std::string out;
  out.reserve(text.size() + text.size() / 8 + 8);
  out += '"';
  for (std::size_t at = 0; at < text.size();) {
    const auto size = utf8::character_size(text, at);
    if (size == 1)
      append_quoted(out, text[at]);
    else
      out.append(size == 0 ? utf8::kReplacement : text.substr(at, size));
    at += std::max<std::size_t>(size, 1);
  }
  out += '"';
  return out;
}

Mended mended(std::string_view json, std::size_t size_max) {
  Mended out;
  bool in_text = false;
  while (out.read < json.size() && out.json.size() < size_max) {
    const char c = json[out.read];
    if (c == '"') in_text = !in_text;
    if (in_text && c != '"') {
      out.read += mend_at(out.json, json, out.read);
      continue;
    }
    out.json += c;
    ++out.read;
  }
  return out;
}

bool has_surrogates(std::string_view json) {
  for (auto at = json.find('\\'); at != std::string_view::npos; at = json.find('\\', at + 2))
    if (const auto unit = escaped_unit(json, at); unit >= 0xD800 && unit <= 0xDFFF) return true;
  return false;
}

std::string with_controls_escaped(std::string json) {
  std::size_t at = 0;
  // The compiler uses vector instructions for blocks of a known size.
  constexpr std::size_t kBlock = 256;
  for (; json.size() - at >= kBlock; at += kBlock) {
    const char* const block = json.data() + at;
    unsigned char least = 0xff;
    for (std::size_t i = 0; i < kBlock; ++i) least = std::min(least, static_cast<unsigned char>(block[i]));
    if (least < 0x20) break;
  }
  while (at < json.size() && !has_below(word_at(json, at), 0x20)) at += sizeof(std::uint64_t);
  if (at >= json.size()) return json;
  std::string out(json, 0, at);
  for (; at < json.size(); ++at) {
    if (was_left(json[at]))
      append_escape(out, static_cast<unsigned char>(json[at]));
    else
      out += json[at];
  }
  return out;
}

}  // namespace core::json
