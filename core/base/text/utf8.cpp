// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/utf8.h"

namespace core::utf8 {

std::size_t character_size(std::string_view text, std::size_t at) {
  const auto byte = [&](std::size_t i) {
    return at + i < text.size() ? static_cast<unsigned char>(text[at + i]) : 0U;
  };
  const unsigned lead = byte(0);
  if (lead < 0x80) return 1;
  if (lead < 0xC2 || lead > 0xF4) return 0;
  const unsigned low = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80;
  const unsigned high = lead == 0xED ? 0x9F : lead == 0xF4 ? 0x8F : 0xBF;
  if (byte(1) < low || byte(1) > high) return 0;
  const std::size_t size = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
  for (std::size_t i = 2; i < size; ++i)
    if ((byte(i) & 0xC0) != 0x80) return 0;
  return size;
}

std::size_t find_invalid(std::string_view text) {
  for (std::size_t i = 0; i < text.size();) {
    const auto size = static_cast<unsigned char>(text[i]) < 0x80 ? 1 : character_size(text, i);
    if (size == 0) return i;
    i += size;
  }
  return std::string_view::npos;
}

std::string repaired(std::string_view text) {
  std::string out;
  for (auto bad = find_invalid(text); bad != std::string_view::npos; bad = find_invalid(text)) {
    out.append(text.substr(0, bad)).append(kReplacement);
    text.remove_prefix(bad + 1);
  }
  return out.append(text);
}

std::string_view without_mark(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  return text;
}

std::string unix_text(std::string_view text) {
  std::string out(without_mark(text));
  std::size_t end = 0;
  for (std::size_t i = 0; i < out.size(); ++i)
    if (out[i] != '\r' || i + 1 == out.size() || out[i + 1] != '\n') out[end++] = out[i];
  out.resize(end);
  return out;
}

}  // namespace core::utf8
