// SPDX-License-Identifier: MPL-2.0
// Parses texts into values. The empty text, which stands for data that is not known yet, is a value, too.
#include <cmath>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/template/encode.h"
#include "core/template/functions/function.h"
#include "core/template/literal.h"
#include "core/template/quote.h"
#include "core/template/yaml.h"

namespace core::tmpl {
namespace {

Error unreadable(std::string_view function, std::string_view parser, const std::string& text,
                 std::string_view why = "invalid syntax") {
  return invalid(std::string(function) + ": strconv." + std::string(parser) + ": parsing " +
                 quoted_as_go(text) + ": " + std::string(why));
}

Result<Value> parse_bool(Args args, Context&) {
  const auto& text = text_at(args, 0);
  for (const std::string_view yes : {"1", "t", "T", "true", "TRUE", "True"})
    if (text == yes) return Value(true);
  for (const std::string_view no : {"", "0", "f", "F", "false", "FALSE", "False"})
    if (text == no) return Value(false);
  return unreadable("parseBool", "ParseBool", text);
}

Result<Value> parse_float(Args args, Context&) {
  const auto& text = text_at(args, 0);
  if (text.empty()) return Value(0.0);
  auto lower = text;
  for (auto& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (lower == "nan") return Value(std::nan(""));
  const auto unsigned_text =
      std::string_view(lower).substr(lower.starts_with('-') || lower.starts_with('+') ? 1 : 0);
  if (unsigned_text == "inf" || unsigned_text == "infinity")
    return Value(lower.starts_with('-') ? -HUGE_VAL : HUGE_VAL);
  const auto real =
      text.find_first_not_of("+-.0123456789eExXpPabcdfABCDF") == text.npos ? parse_real(text) : std::nullopt;
  if (!real) return unreadable("parseFloat", "ParseFloat", text);
  if (std::isinf(*real)) return unreadable("parseFloat", "ParseFloat", text, "value out of range");
  return Value(*real);
}

template <class T>
Result<Value> parse_whole(const std::string& text, std::string_view function, std::string_view parser) {
  if (text.empty()) return Value(T{0}, std::is_signed_v<T> ? type::kInt64 : type::kUint64);
  const bool plus = std::is_signed_v<T> && text.starts_with('+');
  const auto digits = std::string_view(text).substr(plus ? 1 : 0);
  if (const auto number = parse_integer<T>(digits); number && !(plus && digits.starts_with('-')))
    return Value(*number, std::is_signed_v<T> ? type::kInt64 : type::kUint64);
  const auto first = std::is_signed_v<T> && (text.starts_with('-') || plus) ? 1 : 0;
  const bool all_digits = text.size() > static_cast<std::size_t>(first) &&
                          text.find_first_not_of("0123456789", static_cast<std::size_t>(first)) == text.npos;
  return unreadable(function, parser, text, all_digits ? "value out of range" : "invalid syntax");
}
Result<Value> parse_int(Args args, Context&) {
  return parse_whole<std::int64_t>(text_at(args, 0), "parseInt", "ParseInt");
}
Result<Value> parse_uint(Args args, Context&) {
  return parse_whole<std::uint64_t>(text_at(args, 0), "parseUint", "ParseUint");
}

// Turns -0 into -0.0: the parser keeps the sign of a zero only if it has a fraction.
std::string with_signed_zeros(std::string_view text) {
  std::string out;
  bool in_text = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char before = at == 0 ? ' ' : text[at - 1], behind = at + 2 < text.size() ? text[at + 2] : ' ';
    out += text[at];
    if (in_text && text[at] == '\\' && at + 1 < text.size())
      out += text[++at];
    else if (text[at] == '"')
      in_text = !in_text;
    else if (!in_text && text.substr(at, 2) == "-0" && std::tolower(before) != 'e' &&
             std::string_view("0123456789.eE").find(behind) == std::string_view::npos)
      out += "0.0", ++at;
  }
  return out;
}

// Values take many times the memory of their text.
constexpr std::size_t kValueWork = 16;

Result<Value> parse_json(Args args, Context& context) {
  const auto& text = text_at(args, 0);
  if (text.empty()) return Value(Value::Map(), type::kAnyMap);
  TRY(context.charge(kValueWork * text.size()));
  if (text.find_first_not_of(" \t\r\n") == text.npos) return invalid("unexpected end of JSON input");
  TRY(const auto document, json::parse(text.find("-0") == text.npos ? text : with_signed_zeros(text),
                                       {.bytes = 2 * limits::kTemplateBytesMax}));
  return from_json(document.root());
}
Result<Value> parse_yaml(Args args, Context& context) {
  TRY(context.charge(kValueWork * text_at(args, 0).size()));
  auto out = from_yaml(text_at(args, 0));
  return out.ok() ? std::move(out) : within("yaml", out.error());
}

// ---- and back ------------------------------------------------------------------------------------

Result<Value> json(Args args, Context&) { return Value(to_json(args[0])); }
Result<Value> json_pretty(Args args, Context&) { return Value(to_json(args[0], {.indent = "  "})); }
Result<Value> json_unescaped(Args args, Context&) { return Value(to_json(args[0], {.for_html = false})); }
Result<Value> json_unescaped_pretty(Args args, Context&) {
  return Value(to_json(args[0], {.indent = "  ", .for_html = false}));
}

std::string without_end(std::string text) {
  text.erase(text.find_last_not_of(" \t\r\n") + 1);
  return text;
}
Result<Value> yaml(Args args, Context&) {
  TRY(auto text, to_yaml(args[0]));
  return Value(without_end(std::move(text)));
}
Result<Value> toml(Args args, Context&) {
  TRY(auto text, to_toml(args[0]));
  return Value(without_end(std::move(text)));
}

constexpr Function kParsingFunctions[] = {{"parseBool", "s", parse_bool}, {"parseFloat", "s", parse_float},
                                          {"parseInt", "s", parse_int},   {"parseUint", "s", parse_uint},
                                          {"parseJSON", "s", parse_json}, {"parseYAML", "s", parse_yaml}};
constexpr Function kEncodingFunctions[] = {{"toJSON", "a", json},
                                           {"toJSONPretty", "M", json_pretty},
                                           {"toUnescapedJSON", "a", json_unescaped},
                                           {"toUnescapedJSONPretty", "M", json_unescaped_pretty},
                                           {"toYAML", "M", yaml},
                                           {"toTOML", "M", toml}};

}  // namespace

std::span<const Function> parsing_functions() { return kParsingFunctions; }
std::span<const Function> encoding_functions() { return kEncodingFunctions; }

}  // namespace core::tmpl
