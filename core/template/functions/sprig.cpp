// SPDX-License-Identifier: MPL-2.0
// The functions of the Sprig library that templates of tasks use, by the names they have there.
#include <algorithm>
#include <set>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "core/base/text/text_search.h"
#include "core/hcl/functions/letters.h"
#include "core/template/encode.h"
#include "core/template/functions/borrowed.h"
#include "core/template/functions/function.h"
#include "core/template/print.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

// Calls a function that exists under another name already.
template <std::size_t N>
struct Name {
  constexpr Name(const char (&text)[N]) { std::copy_n(text, N, letters); }
  char letters[N];
};
template <Name name>
Result<Value> like(Args args, Context& context) {
  return find_function(name.letters)->call(args, context);
}

std::string shown(const Value& value) { return value.valid() ? to_text(value) : std::string(); }

// ---- text ----------------------------------------------------------------------------------------

template <std::string (*change)(std::string_view)>
Result<Value> changed(Args args, Context&) {
  return Value(change(text_at(args, 0)));
}
std::string hex_of_sha256(std::string_view text) { return hex(sha256(text)); }
Result<Value> hex_of_sha1(Args args, Context&) { return borrowed("sha1", {text_at(args, 0)}); }
Result<Value> base64_text(Args args, Context&) {
  auto out = from_base64(text_at(args, 0));
  return Value(out ? std::move(*out) : "illegal base64 data");
}

Result<Value> has_prefix(Args args, Context&) {
  return Value(text_at(args, 1).starts_with(text_at(args, 0)));
}
Result<Value> has_suffix(Args args, Context&) { return Value(text_at(args, 1).ends_with(text_at(args, 0))); }
Result<Value> has_part(Args args, Context&) {
  return Value(find_text(text_at(args, 1), text_at(args, 0)) != std::string::npos);
}

template <char mark>
Result<Value> quoted_all(Args args, Context&) {
  std::string out;
  for (const auto& arg : args) {
    if (!arg.valid()) continue;
    out += (out.empty() ? "" : " ") + (mark == '"' ? quoted_as_go(to_text(arg)) : "'" + to_text(arg) + "'");
  }
  return Value(std::move(out));
}

Result<Value> indented(Args args, bool on_new_line) {
  const auto spaces = *args[0].whole();
  const auto& text = text_at(args, 1);
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) + 1;
  if (spaces < 0 || static_cast<std::size_t>(spaces) > limits::kTemplateBytesMax / lines)
    return invalid("the number of spaces is out of range");
  const std::string pad(static_cast<std::size_t>(spaces), ' ');
  std::string out = on_new_line ? "\n" + pad : pad;
  for (const char c : text) {
    out += c;
    if (c == '\n') out += pad;
  }
  return Value(std::move(out));
}
Result<Value> indent_lines(Args args, Context&) { return indented(args, false); }
Result<Value> new_line_and_indent(Args args, Context&) { return indented(args, true); }

Result<Value> repeat(Args args, Context&) {
  const auto count = static_cast<std::size_t>(std::max<std::int64_t>(*args[0].whole(), 0));
  const auto& text = text_at(args, 1);
  if (!text.empty() && count > limits::kTemplateBytesMax / text.size())
    return invalid("the text is too large");
  std::string out;
  for (std::size_t i = 0; i < count && !text.empty(); ++i) out += text;
  return Value(std::move(out));
}
// The first n bytes, or the last -n.
Result<Value> truncate(Args args, Context&) {
  const auto count = *args[0].whole();
  const auto& text = text_at(args, 1);
  const auto wanted = static_cast<std::size_t>(count < 0 ? -(count + 1) : count) + (count < 0 ? 1 : 0);
  if (wanted >= text.size()) return Value(text);
  return Value(count < 0 ? text.substr(text.size() - wanted) : text.substr(0, wanted));
}

// Joins the arguments with spaces.
Result<Value> all_in_line(Args args, Context&) {
  std::string out;
  for (const auto& arg : args)
    if (arg.valid()) out += (out.empty() ? "" : " ") + to_text(arg);
  return Value(std::move(out));
}
Result<Value> without_space(Args args, Context&) {
  auto out = text_at(args, 0);
  std::erase_if(out, [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); });
  return Value(std::move(out));
}

Result<Value> to_string(Args args, Context&) { return Value(shown(args[0])); }

// ---- values --------------------------------------------------------------------------------------

Result<Value> or_default(Args args, Context&) {
  return args.size() > 1 && args[1].truth() ? args[1] : args[0];
}
Result<Value> coalesce(Args args, Context&) {
  const auto found = std::find_if(args.begin(), args.end(), [](const Value& value) { return value.truth(); });
  return found == args.end() ? Value() : *found;
}
Result<Value> is_empty(Args args, Context&) { return Value(!args[0].truth()); }
Result<Value> ternary(Args args, Context&) { return args[2].truth() ? args[0] : args[1]; }
Result<Value> fail(Args args, Context&) { return invalid(text_at(args, 0)); }

Result<Value> to_whole(Args args, Context&) { return Value(whole_of(args[0])); }
Result<Value> to_whole64(Args args, Context&) { return Value(whole_of(args[0]), type::kInt64); }

template <char sign>
Result<Value> calculated_whole(Args args, Context&) {
  auto out = static_cast<std::uint64_t>(whole_of(args[0]));
  for (const auto& arg : args.subspan(1)) {
    const auto by = static_cast<std::uint64_t>(whole_of(arg));
    if (sign == '+') out += by;
    if (sign == '-') out -= by;
    if (sign == '*') out *= by;
    if (sign == '<')
      out =
          static_cast<std::uint64_t>(std::min(static_cast<std::int64_t>(out), static_cast<std::int64_t>(by)));
    if (sign == '>')
      out =
          static_cast<std::uint64_t>(std::max(static_cast<std::int64_t>(out), static_cast<std::int64_t>(by)));
  }
  return Value(static_cast<std::int64_t>(out), type::kInt64);
}
template <bool rest>
Result<Value> divided(Args args, Context&) {
  const auto a = whole_of(args[0]), b = whole_of(args[1]);
  if (b == 0) return invalid("runtime error: integer divide by zero");
  if (b == -1)
    return Value(rest ? std::int64_t{0} : static_cast<std::int64_t>(0 - static_cast<std::uint64_t>(a)),
                 type::kInt64);
  return Value(rest ? a % b : a / b, type::kInt64);
}

// ---- lists and maps ------------------------------------------------------------------------------

Result<Value> list(Args args, Context&) {
  Value::List out;
  for (const auto& arg : args) out.push_back(arg.held());
  return Value(std::move(out), type::kAnys);
}
const Value::List& list_of(const Value& value) {
  static const Value::List kNone;
  return value.list() == nullptr ? kNone : *value.list();
}
Result<Value> first(Args args, Context&) {
  return list_of(args[0]).empty() ? Value() : list_of(args[0]).front();
}
Result<Value> last(Args args, Context&) {
  return list_of(args[0]).empty() ? Value() : list_of(args[0]).back();
}
Result<Value> has(Args args, Context& context) { return like<"in">(std::vector{args[1], args[0]}, context); }
Result<Value> appended(Args args, Context& context) {
  TRY(context.charge(16 * args[0].size()));
  auto out = list_of(args[0]);
  out.push_back(args[1].held());
  return Value(std::move(out), type::kAnys);
}
Result<Value> join_all(Args args, Context&) {
  std::string out;
  for (const auto& item : list_of(args[1])) {
    if (&item != list_of(args[1]).data()) out += text_at(args, 0);
    out += shown(item);
    if (out.size() > limits::kTemplateBytesMax) return invalid("the text is too large");
  }
  return Value(std::move(out));
}
Result<Value> split_list(Args args, Context& context) {
  const auto &separator = text_at(args, 0), &text = text_at(args, 1);
  TRY(context.charge(8 * text.size()));
  std::vector<std::string> out;
  for (std::size_t begin = 0; begin <= text.size();) {
    const auto end = std::min(separator.empty() ? begin + 1 : find_text(text, separator, begin), text.size());
    out.push_back(text.substr(begin, end - begin));
    begin = std::max(end + separator.size(), begin + 1);
    if (end == text.size()) break;
  }
  return texts(std::move(out));
}
Result<Value> sorted(Args args, Context&) {
  std::vector<std::string> out;
  for (const auto& item : list_of(args[0])) out.push_back(shown(item));
  std::sort(out.begin(), out.end());
  return texts(std::move(out));
}
Value some_of(Value::List items) { return Value(std::move(items), type::kAnys); }
Result<Value> but_first(Args args, Context&) {
  const auto& all = list_of(args[0]);
  return some_of(all.empty() ? Value::List() : Value::List(all.begin() + 1, all.end()));
}
Result<Value> but_last(Args args, Context&) {
  const auto& all = list_of(args[0]);
  return some_of(all.empty() ? Value::List() : Value::List(all.begin(), all.end() - 1));
}
Result<Value> backwards(Args args, Context&) {
  return some_of({list_of(args[0]).rbegin(), list_of(args[0]).rend()});
}
Result<Value> without_empty(Args args, Context&) {
  auto out = list_of(args[0]);
  std::erase_if(out, [](const Value& item) { return !item.truth(); });
  return some_of(std::move(out));
}
Result<Value> each_once(Args args, Context&) {
  Value::List out;
  std::set<std::string> seen;
  for (const auto& item : list_of(args[0]))
    if (seen.insert(to_json(item, {})).second) out.push_back(item);
  return some_of(std::move(out));
}
Result<Value> all_lists(Args args, Context& context) {
  Value::List out;
  for (const auto& arg : args) {
    TRY(context.charge(16 * arg.size()));
    out.insert(out.end(), list_of(arg).begin(), list_of(arg).end());
  }
  return some_of(std::move(out));
}
Result<Value> until(Args args, Context&) { return Value(Value::Counter{0, *args[0].whole()}); }

Result<Value> dict(Args args, Context&) {
  Value::Map out;
  for (std::size_t i = 0; i < args.size(); i += 2)
    out.insert_or_assign(shown(args[i]),
                         i + 1 < args.size() ? args[i + 1].held() : Value(std::string()).held());
  return Value(std::move(out), type::kAnyMap);
}
Result<Value> get(Args args, Context&) {
  if (args[0].map() == nullptr) return Value(std::string());
  const auto found = args[0].map()->find(text_at(args, 1));
  return found == args[0].map()->end() ? Value(std::string()) : found->second;
}
Result<Value> has_key(Args args, Context&) {
  return Value(args[0].map() != nullptr && args[0].map()->contains(text_at(args, 1)));
}
Result<Value> keys_of(Args args, Context&) {
  std::vector<std::string> out;
  for (const auto& arg : args)
    if (arg.map() != nullptr)
      for (const auto& [name, _] : *arg.map()) out.push_back(name);
  return texts(std::move(out));
}
Result<Value> values_of(Args args, Context&) {
  Value::List out;
  if (args[0].map() != nullptr)
    for (const auto& [_, value] : *args[0].map()) out.push_back(value);
  return Value(std::move(out), type::kAnys);
}

Result<Value> pretty(Args args, Context&) { return Value(to_json(args[0], {.indent = "  "})); }

constexpr Function kSprigFunctions[] = {
    {"sprig_lower", "s", changed<hcl::to_lower>},
    {"sprig_upper", "s", changed<hcl::to_upper>},
    {"sprig_title", "s", changed<hcl::to_title>},
    {"sprig_b64enc", "s", changed<to_base64>},
    {"sprig_b64dec", "s", base64_text},
    {"sprig_sha1sum", "s", hex_of_sha1},
    {"sprig_sha256sum", "s", changed<hex_of_sha256>},
    {"sprig_trim", "s", like<"trimSpace">},
    {"sprig_trimAll", "ss", like<"trim">},
    {"sprig_trimPrefix", "ss", like<"trimPrefix">},
    {"sprig_trimSuffix", "ss", like<"trimSuffix">},
    {"sprig_replace", "sss", like<"replaceAll">},
    {"sprig_regexMatch", "ss", like<"regexMatch">},
    {"sprig_hasPrefix", "ss", has_prefix},
    {"sprig_hasSuffix", "ss", has_suffix},
    {"sprig_contains", "ss", has_part},
    {"sprig_quote", "a*", quoted_all<'"'>},
    {"sprig_squote", "a*", quoted_all<'\''>},
    {"sprig_indent", "is", indent_lines},
    {"sprig_nindent", "is", new_line_and_indent},
    {"sprig_repeat", "is", repeat},
    {"sprig_trunc", "is", truncate},
    {"sprig_cat", "a*", all_in_line},
    {"sprig_nospace", "s", without_space},
    {"sprig_toString", "a", to_string},
    {"sprig_default", "aa*", or_default},
    {"sprig_coalesce", "a*", coalesce},
    {"sprig_empty", "a", is_empty},
    {"sprig_ternary", "aaa", ternary},
    {"sprig_fail", "s", fail},
    {"sprig_int", "a", to_whole},
    {"sprig_int64", "a", to_whole64},
    {"sprig_atoi", "s", to_whole},
    {"sprig_add", "aa*", calculated_whole<'+'>},
    {"sprig_sub", "aa", calculated_whole<'-'>},
    {"sprig_mul", "aa*", calculated_whole<'*'>},
    {"sprig_min", "aa*", calculated_whole<'<'>},
    {"sprig_max", "aa*", calculated_whole<'>'>},
    {"sprig_div", "aa", divided<false>},
    {"sprig_mod", "aa", divided<true>},
    {"sprig_list", "a*", list},
    {"sprig_first", "a", first},
    {"sprig_last", "a", last},
    {"sprig_has", "aa", has},
    {"sprig_append", "aa", appended},
    {"sprig_join", "sa", join_all},
    {"sprig_splitList", "ss", split_list},
    {"sprig_sortAlpha", "a", sorted},
    {"sprig_uniq", "a", each_once},
    {"sprig_rest", "a", but_first},
    {"sprig_initial", "a", but_last},
    {"sprig_reverse", "a", backwards},
    {"sprig_compact", "a", without_empty},
    {"sprig_concat", "a*", all_lists},
    {"sprig_until", "i", until},
    {"sprig_dict", "a*", dict},
    {"sprig_get", "as", get},
    {"sprig_hasKey", "as", has_key},
    {"sprig_keys", "a*", keys_of},
    {"sprig_values", "a", values_of},
    {"sprig_toJson", "a", like<"toJSON">},
    {"sprig_mustToJson", "a", like<"toJSON">},
    {"sprig_mustFromJson", "s", like<"parseJSON">},
    {"sprig_mustRegexMatch", "ss", like<"regexMatch">},
    {"sprig_push", "aa", appended},
    {"sprig_biggest", "aa*", calculated_whole<'>'>},
    {"sprig_toPrettyJson", "a", pretty},
    {"sprig_fromJson", "s", like<"parseJSON">},
};

}  // namespace

std::int64_t whole_of(const Value& value) {
  if (const auto* n = value.whole()) return *n;
  if (const auto* n = value.natural()) return static_cast<std::int64_t>(*n);
  if (const auto* n = value.real()) return *n > -9e18 && *n < 9e18 ? static_cast<std::int64_t>(*n) : 0;
  if (const auto* flag = value.boolean()) return *flag ? 1 : 0;
  const auto* text = plain_text(value);
  return text == nullptr ? 0 : parse_integer<std::int64_t>(*text).value_or(0);
}
std::span<const Function> sprig_functions() { return kSprigFunctions; }

}  // namespace core::tmpl
