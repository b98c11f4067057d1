// SPDX-License-Identifier: MPL-2.0
#include "core/hcl/functions/letters.h"

#include <array>
#include <cstdint>

#include "core/hcl/quoting.h"

namespace core::hcl {
namespace {

struct Letters {
  std::uint32_t first, last;  // the range of lower-case letters
  std::int32_t to_upper;      // the difference to the upper-case letters
  std::uint32_t step = 1;     // 2: upper and lower case alternate
};

constexpr std::array<Letters, 27> kLetters{{
    {'a', 'z', -32},       {0xE0, 0xF6, -32},       {0xF8, 0xFE, -32},     {0xFF, 0xFF, 121},
    {0x101, 0x12F, -1, 2}, {0x133, 0x137, -1, 2},   {0x13A, 0x148, -1, 2}, {0x14B, 0x177, -1, 2},
    {0x17A, 0x17E, -1, 2}, {0x1CE, 0x1DC, -1, 2},   {0x1DF, 0x1EF, -1, 2}, {0x1F9, 0x21F, -1, 2},
    {0x223, 0x233, -1, 2}, {0x3AC, 0x3AC, -38},     {0x3AD, 0x3AF, -37},   {0x3B1, 0x3C1, -32},
    {0x3C3, 0x3CB, -32},   {0x3CC, 0x3CC, -64},     {0x3CD, 0x3CE, -63},   {0x430, 0x44F, -32},
    {0x450, 0x45F, -80},   {0x461, 0x481, -1, 2},   {0x48B, 0x4BF, -1, 2}, {0x4D1, 0x52F, -1, 2},
    {0x561, 0x586, -48},   {0x1E01, 0x1E95, -1, 2}, {0x3C2, 0x3C2, -31},  // final sigma: last, because
                                                                          // lower() must find 0x3C3 first
}};

std::uint32_t upper(std::uint32_t c) {
  for (const auto& [first, last, to_upper, step] : kLetters)
    if (c >= first && c <= last && (c - first) % step == 0) return c + static_cast<std::uint32_t>(to_upper);
  return c;
}

std::uint32_t lower(std::uint32_t c) {
  for (const auto& [first, last, to_upper, step] : kLetters) {
    const auto small = c - static_cast<std::uint32_t>(to_upper);
    if (small >= first && small <= last && (small - first) % step == 0) return small;
  }
  return c;
}

// Applies `change` to every code point. `text` is UTF-8; invalid bytes are copied.
template <class Change>
std::string each(std::string_view text, Change change) {
  std::string out;
  for (std::size_t i = 0; i < text.size();) {
    const unsigned lead = static_cast<unsigned char>(text[i]);
    const std::size_t size = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : lead >= 0xC0 ? 2 : 1;
    if ((lead >= 0x80 && lead < 0xC0) || i + size > text.size()) {
      out += text[i++];
      continue;
    }
    auto c = size == 1 ? lead : lead & (0x7FU >> size);
    for (std::size_t k = 1; k < size; ++k) c = (c << 6) | (static_cast<unsigned char>(text[i + k]) & 0x3FU);
    append_utf8(out, change(c));
    i += size;
  }
  return out;
}

}  // namespace

std::string to_upper(std::string_view text) { return each(text, upper); }
std::string to_lower(std::string_view text) { return each(text, lower); }

std::string to_title(std::string_view text) {
  bool begins = true;
  return each(text, [&](std::uint32_t c) {
    const auto shown = begins ? upper(c) : c;
    begins =
        c < 0x80 && !((c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_');
    return shown;
  });
}

}  // namespace core::hcl
