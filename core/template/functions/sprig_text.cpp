// SPDX-License-Identifier: MPL-2.0
// Sprig's functions for regular expressions, paths, parts of texts and the case of words.
#include <re2/re2.h>

#include <algorithm>
#include <cctype>

#include "core/base/limits.h"
#include "core/template/functions/borrowed.h"
#include "core/template/functions/function.h"

namespace core::tmpl {
namespace {

Result<Value> call(std::string_view name, const std::vector<Value>& args, Context& context) {
  return find_function(name)->call(args, context);
}

// ---- regular expressions -------------------------------------------------------------------------

struct Span {
  std::size_t begin = 0, end = 0;
};

// At most `most` matches of args[0] in args[1]; all if it is negative.
Result<std::vector<Span>> matches(Args args, std::int64_t most, Context& context) {
  const RE2 pattern(text_at(args, 0), RE2::Quiet);
  if (!pattern.ok()) return invalid("error parsing regexp: " + pattern.error());
  const auto& text = text_at(args, 1);
  std::vector<Span> out;
  re2::StringPiece found;
  for (std::size_t at = 0; at <= text.size() && static_cast<std::int64_t>(out.size()) != most &&
                           pattern.Match(text, at, text.size(), RE2::UNANCHORED, &found, 1);) {
    TRY(context.charge(limits::kTemplateStepWork));
    const auto begin = static_cast<std::size_t>(found.data() - text.data());
    // As in Go, an empty match directly after another does not count.
    if (!found.empty() || out.empty() || out.back().end != begin)
      out.push_back({begin, begin + found.size()});
    at = begin + std::max<std::size_t>(found.size(), 1);
  }
  return out;
}

Result<Value> regex_find(Args args, Context& context) {
  TRY(const auto found, matches(args, 1, context));
  return Value(found.empty() ? "" : text_at(args, 1).substr(found[0].begin, found[0].end - found[0].begin));
}

Result<Value> regex_find_all(Args args, Context& context) {
  TRY(const auto found, matches(args, *args[2].whole(), context));
  std::vector<std::string> out;
  for (const auto& [begin, end] : found) out.push_back(text_at(args, 1).substr(begin, end - begin));
  return texts(std::move(out));
}

Result<Value> regex_split(Args args, Context& context) {
  const auto most = *args[2].whole();
  if (most == 0) return texts({});
  TRY(const auto found, matches(args, most < 0 ? -1 : most - 1, context));
  const auto& text = text_at(args, 1);
  std::vector<std::string> out;
  std::size_t at = 0;
  for (const auto& [begin, end] : found) {
    if (end == 0 || begin == text.size()) continue;
    out.push_back(text.substr(at, begin - at));
    at = end;
  }
  out.push_back(text.substr(at));
  return texts(std::move(out));
}

Result<Value> regex_replace(Args args, Context& context) {
  return call("regexReplaceAll", {args[0], args[2], args[1]}, context);
}

Result<Value> regex_replace_literal(Args args, Context& context) {
  std::string literal;
  for (const char c : text_at(args, 2)) literal.append(c == '$' ? 2 : 1, c);
  return call("regexReplaceAll", {args[0], Value(std::move(literal)), args[1]}, context);
}

Result<Value> regex_quote(Args args, Context&) {
  std::string out;
  for (const char c : text_at(args, 0)) {
    if (std::string_view(R"(\.+*?()|[]{}^$)").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return Value(std::move(out));
}

// ---- parts ---------------------------------------------------------------------------------------

Result<Value> substring(Args args, Context&) {
  const auto& text = text_at(args, 2);
  const auto size = static_cast<std::int64_t>(text.size());
  const auto begin = std::max<std::int64_t>(*args[0].whole(), 0);
  const auto end = *args[1].whole() < 0 ? size : std::min(*args[1].whole(), size);
  if (begin > end)
    return invalid("runtime error: slice bounds out of range: the start is after the end of the substring");
  return Value(text.substr(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin)));
}

Result<Value> abbreviate(Args args, Context&) {
  const auto width = *args[0].whole();
  const auto& text = text_at(args, 1);
  if (width < 4 || text.size() <= static_cast<std::size_t>(width)) return Value(text);
  return Value(text.substr(0, static_cast<std::size_t>(width) - 3) + "...");
}

// A map with the keys "_0", "_1" and so on.
Result<Value> split_to_numbered(Args args, Context& context) {
  TRY(const auto parts, call("sprig_splitList", {args[0], args[1]}, context));
  Value::Map out;
  for (const auto& part : *parts.list()) out.emplace("_" + std::to_string(out.size()), part);
  return Value(std::move(out), type::kTextMap);
}

Result<Value> plural(Args args, Context&) { return Value(text_at(args, *args[2].whole() == 1 ? 0 : 1)); }

Result<Value> base_name(Args args, Context&) { return borrowed("basename", {text_at(args, 0)}); }
Result<Value> directory(Args args, Context&) { return borrowed("dirname", {text_at(args, 0)}); }
Result<Value> is_absolute(Args args, Context&) { return Value(text_at(args, 0).starts_with('/')); }
Result<Value> extension(Args args, Context&) {
  const auto& path = text_at(args, 0);
  const auto at = path.find_last_of("./");
  return Value(at != path.npos && path[at] == '.' ? path.substr(at) : "");
}

Result<Value> hex_of_sha512(Args args, Context&) { return borrowed("sha512", {text_at(args, 0)}); }

// ---- case ----------------------------------------------------------------------------------------

// "HTTPServer name" is "http", "server" and "name".
std::vector<std::string> lower_words(const std::string& text) {
  const auto is = [&](std::size_t at, int (*kind)(int)) {
    return at < text.size() && kind(static_cast<unsigned char>(text[at])) != 0;
  };
  std::vector<std::string> out(1);
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool separates = text[i] == ' ' || text[i] == '_' || text[i] == '-';
    const bool begins =
        !out.back().empty() && is(i, std::isupper) && (!is(i - 1, std::isupper) || is(i + 1, std::islower));
    if (separates || begins) out.emplace_back();
    if (!separates) out.back() += static_cast<char>(std::tolower(static_cast<unsigned char>(text[i])));
  }
  return out;
}

// Without a separator, each word begins with a capital.
template <char separator>
Result<Value> in_case(Args args, Context&) {
  std::string out;
  bool first = true;
  for (auto word : lower_words(text_at(args, 0))) {
    if (separator == '\0' && !word.empty())
      word[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(word[0])));
    if (!std::exchange(first, false) && separator != '\0') out += separator;
    out += word;
  }
  return Value(std::move(out));
}

constexpr Function kSprigTextFunctions[] = {
    {"sprig_regexFind", "ss", regex_find},
    {"sprig_mustRegexFind", "ss", regex_find},
    {"sprig_regexFindAll", "ssi", regex_find_all},
    {"sprig_mustRegexFindAll", "ssi", regex_find_all},
    {"sprig_regexSplit", "ssi", regex_split},
    {"sprig_mustRegexSplit", "ssi", regex_split},
    {"sprig_regexReplaceAll", "sss", regex_replace},
    {"sprig_mustRegexReplaceAll", "sss", regex_replace},
    {"sprig_regexReplaceAllLiteral", "sss", regex_replace_literal},
    {"sprig_regexQuoteMeta", "s", regex_quote},
    {"sprig_substr", "iis", substring},
    {"sprig_abbrev", "is", abbreviate},
    {"sprig_split", "ss", split_to_numbered},
    {"sprig_plural", "ssi", plural},
    {"sprig_base", "s", base_name},
    {"sprig_dir", "s", directory},
    {"sprig_ext", "s", extension},
    {"sprig_isAbs", "s", is_absolute},
    {"sprig_sha512sum", "s", hex_of_sha512},
    {"sprig_snakecase", "s", in_case<'_'>},
    {"sprig_kebabcase", "s", in_case<'-'>},
    {"sprig_camelcase", "s", in_case<'\0'>},
};

}  // namespace

std::span<const Function> sprig_text_functions() { return kSprigTextFunctions; }

}  // namespace core::tmpl
