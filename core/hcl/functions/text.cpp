// SPDX-License-Identifier: MPL-2.0
// Functions for strings: case, trimming, substrings. Characters are Unicode code points.
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/text_search.h"
#include "core/hcl/functions/functions.h"
#include "core/hcl/functions/letters.h"

namespace core::hcl {
namespace {

bool continues(char c) { return (static_cast<unsigned char>(c) & 0xC0) == 0x80; }

// The offset of each code point, and the end of the text.
std::vector<std::size_t> starts(std::string_view text) {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (!continues(text[i])) out.push_back(i);
  out.push_back(text.size());
  return out;
}

Result<Value> cased(Args args, std::string (*change)(std::string_view)) {
  TRY(const auto text, text_at(args, 0));
  return Value(change(text));
}

std::string trimmed(std::string_view text, std::string_view set) {
  return std::string(ascii::trim(text, set));
}

Result<Value> indent(Args args, const Outside&) {
  TRY(const auto spaces, whole_at(args, 0));
  TRY(const auto text, text_at(args, 1));
  if (spaces < 0) return bad_argument("the number of spaces must not be negative");
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
  TRY(within_growth(static_cast<std::size_t>(std::min<std::int64_t>(spaces, 1 << 20)) * lines + text.size()));
  std::string out;
  for (const char c : text) {
    out += c;
    if (c == '\n') out.append(static_cast<std::size_t>(spaces), ' ');
  }
  return Value(std::move(out));
}

Result<Value> join(Args args, const Outside&) {
  TRY(const auto separator, text_at(args, 0));
  std::string out;
  bool first = true;
  for (std::size_t i = 1; i < args.size(); ++i) {
    TRY(const auto* list, list_at(args, i));
    for (const auto& item : *list) {
      const auto text = to_text(item);
      if (!text) return bad_argument("the list must contain only strings");
      TRY(within_growth(out.size() + separator.size() + text->size()));
      if (!first) out += separator;
      out += *text;
      first = false;
    }
  }
  return Value(std::move(out));
}

Result<Value> split(Args args, const Outside&) {
  TRY(const auto separator, text_at(args, 0));
  TRY(const auto text, text_at(args, 1));
  Value::List out;
  if (separator.empty()) {
    const auto at = starts(text);
    for (std::size_t i = 0; i + 1 < at.size(); ++i) out.emplace_back(text.substr(at[i], at[i + 1] - at[i]));
    return Value(std::move(out));
  }
  std::size_t begin = 0;
  for (auto end = find_text(text, separator); end != text.npos; end = find_text(text, separator, begin)) {
    out.emplace_back(text.substr(begin, end - begin));
    begin = end + separator.size();
  }
  out.emplace_back(text.substr(begin));
  return Value(std::move(out));
}

Result<Value> replace(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(const auto from, text_at(args, 1));
  TRY(const auto to, text_at(args, 2));
  if (from.empty()) return Value(text);
  std::string out;
  std::size_t begin = 0;
  for (auto end = find_text(text, from); end != text.npos; end = find_text(text, from, begin)) {
    TRY(within_growth(out.size() + (end - begin) + to.size()));
    out.append(text, begin, end - begin);
    out += to;
    begin = end + from.size();
  }
  return Value(out + text.substr(begin));
}

// Reverses a string, as in Nomad, or a list, as in Terraform.
Result<Value> reversed_text(Args args, const Outside&) {
  if (const auto* list = args[0].list()) return Value(Value::List(list->rbegin(), list->rend()));
  TRY(const auto text, text_at(args, 0));
  const auto at = starts(text);
  std::string out;
  for (auto i = at.size() - 1; i > 0; --i) out.append(text, at[i - 1], at[i] - at[i - 1]);
  return Value(std::move(out));
}

Result<Value> substr(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(auto offset, whole_at(args, 1));
  TRY(auto length, whole_at(args, 2));
  const auto at = starts(text);
  const auto size = static_cast<std::int64_t>(at.size()) - 1;
  if (offset < 0) offset = std::max<std::int64_t>(0, size + std::max(offset, -size));
  offset = std::min(offset, size);
  if (length < 0 || length > size - offset) length = size - offset;
  const auto begin = at[static_cast<std::size_t>(offset)];
  return Value(text.substr(begin, at[static_cast<std::size_t>(offset + length)] - begin));
}

constexpr std::string_view kSpace = " \t\n\v\f\r";

constexpr Function kTextFunctions[] = {
    {"chomp", 1, 1,
     [](Args args, const Outside&) -> Result<Value> {
       TRY(auto text, text_at(args, 0));
       while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
       return Value(std::move(text));
     }},
    {"indent", 2, 2, indent},
    {"join", 2, kAnyNumber, join},
    {"lower", 1, 1, [](Args args, const Outside&) { return cased(args, to_lower); }},
    {"replace", 3, 3, replace},
    {"split", 2, 2, split},
    {"strlen", 1, 1,
     [](Args args, const Outside&) -> Result<Value> {
       TRY(const auto text, text_at(args, 0));
       return Value(static_cast<Number>(starts(text).size() - 1));
     }},
    {"reverse", 1, 1, reversed_text},
    {"strrev", 1, 1, reversed_text},
    {"substr", 3, 3, substr},
    {"title", 1, 1, [](Args args, const Outside&) { return cased(args, to_title); }},
    {"trim", 2, 2,
     [](Args args, const Outside&) -> Result<Value> {
       TRY(const auto text, text_at(args, 0));
       TRY(const auto set, text_at(args, 1));
       return Value(trimmed(text, set));
     }},
    {"trimprefix", 2, 2,
     [](Args args, const Outside&) -> Result<Value> {
       TRY(const auto text, text_at(args, 0));
       TRY(const auto prefix, text_at(args, 1));
       return Value(text.starts_with(prefix) ? text.substr(prefix.size()) : text);
     }},
    {"trimspace", 1, 1,
     [](Args args, const Outside&) -> Result<Value> {
       TRY(const auto text, text_at(args, 0));
       return Value(trimmed(text, kSpace));
     }},
    {"trimsuffix", 2, 2,
     [](Args args, const Outside&) -> Result<Value> {
       TRY(const auto text, text_at(args, 0));
       TRY(const auto suffix, text_at(args, 1));
       return Value(text.ends_with(suffix) ? text.substr(0, text.size() - suffix.size()) : text);
     }},
    {"upper", 1, 1, [](Args args, const Outside&) { return cased(args, to_upper); }},
};

}  // namespace

std::span<const Function> text_functions() { return kTextFunctions; }

}  // namespace core::hcl
