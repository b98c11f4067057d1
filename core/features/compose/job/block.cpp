// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/block.h"

#include <algorithm>
#include <format>

namespace core::compose::drafting {
namespace {

constexpr std::size_t kListWidth = 80;

std::string string_source(std::string_view text) {
  std::string out = "\"";
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const auto after = c == '$' || c == '%' ? text.find_first_not_of(c, i) : text.npos;
    const bool opens = after != text.npos && text[after] == '{';
    if (opens && after == i + 1)
      out.append(2, c);
    else if (c == '\n')
      out += "\\n";
    else if (opens || static_cast<unsigned char>(c) < ' ')
      out += std::format("\\u{:04x}", static_cast<unsigned>(c));
    else if (c == '"' || c == '\\')
      (out += '\\') += c;
    else
      out += c;
  }
  return out + '"';
}

// Quotes a map key unless it is an upper-case identifier. Lower-case words may be HCL keywords, such as `for`
// and `null`.
std::string key_source(const std::string& key) {
  const bool plain = !key.empty() && key[0] >= 'A' && key[0] <= 'Z' &&
                     key.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == key.npos;
  return plain ? key : string_source(key);
}

}  // namespace

std::string literal(std::string_view text) {
  std::string out;
  for (auto at = text.find("${"); at != text.npos; at = text.find("${")) {
    const auto end = text.find_first_not_of("0123456789", at + 2);
    const bool number = end != text.npos && text[end] == '}';  // ${1} names no variable
    out.append(text.substr(0, at)).append(number ? "$" : "${char.dollar}");
    text.remove_prefix(at + 1);
  }
  return out.append(text);
}

Block::Block(std::string_view type, std::string_view label) : header_(type) {
  if (!label.empty()) header_ += " " + string_source(label);
}

Block& Block::expression(std::string_view key, std::string source) {
  std::erase_if(attributes_, [&](const auto& attribute) { return attribute.first == key; });
  attributes_.emplace_back(key, std::move(source));
  return *this;
}

Block& Block::text(std::string_view key, std::string_view value) {
  return value.empty() ? *this : expression(key, string_source(value));
}

Block& Block::list(std::string_view key, const Texts& values) {
  std::string line, lines;
  for (const auto& value : values) {
    const auto source = string_source(value);
    line += (line.empty() ? "" : ", ") + source;
    lines += "  " + source + ",\n";
  }
  if (values.empty()) return *this;
  return expression(key, line.size() <= kListWidth ? "[" + line + "]" : "[\n" + lines + "]");
}

Block& Block::map(std::string_view key, const TextMap& values) {
  std::string lines;
  for (const auto& [name, value] : values)
    lines += "  " + key_source(name) + " = " + string_source(value) + "\n";
  return values.empty() ? *this : expression(key, "{\n" + lines + "}");
}

Block& Block::number(std::string_view key, std::int64_t value) {
  return expression(key, std::to_string(value));
}

Block& Block::time(std::string_view key, Duration value) { return text(key, format_duration(value)); }

Block& Block::flag(std::string_view key, bool value) { return value ? expression(key, "true") : *this; }

Block& Block::add(std::string_view type, std::string_view label) { return blocks_.emplace_back(type, label); }

Block& Block::add(Block block) { return blocks_.emplace_back(std::move(block)); }

std::string Block::print(std::size_t depth) const {
  const std::string outer(2 * depth, ' '), inner(2 * depth + 2, ' ');
  if (attributes_.empty() && blocks_.empty()) return outer + header_ + " {}\n";
  std::size_t width = 0;
  for (const auto& [key, source] : attributes_) width = std::max(width, key.size());
  std::string out = outer + header_ + " {\n";
  for (const auto& [key, source] : attributes_) {
    out += std::format("{}{:<{}} = ", inner, key, width);
    for (const char c : source) {
      out += c;
      if (c == '\n') out += inner;
    }
    out += '\n';
  }
  bool first = attributes_.empty();
  for (const auto& block : blocks_) {
    if (!first) out += '\n';
    first = false;
    out += block.print(depth + 1);
  }
  return out + outer + "}\n";
}

}  // namespace core::compose::drafting
