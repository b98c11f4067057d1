// SPDX-License-Identifier: MPL-2.0
// Sprig's functions for fractions, ranges, and parts of lists and maps. Values never change here, so `set`,
// `unset` and `merge`, which Sprig applies in place, do not exist.
#include <algorithm>
#include <cmath>
#include <format>

#include "core/base/limits.h"
#include "core/template/encode.h"
#include "core/template/functions/function.h"
#include "core/template/print.h"

namespace core::tmpl {
namespace {

// ---- numbers -------------------------------------------------------------------------------------

double to_float(const Value& value) {
  if (const auto* number = value.real()) return *number;
  const auto* text = plain_text(value);
  return text != nullptr ? std::strtod(text->c_str(), nullptr) : static_cast<double>(whole_of(value));
}

Result<Value> to_real(Args args, Context&) { return Value(to_float(args[0])); }
Result<Value> floor_of(Args args, Context&) { return Value(std::floor(to_float(args[0]))); }
Result<Value> ceiling_of(Args args, Context&) { return Value(std::ceil(to_float(args[0]))); }
Result<Value> rounded(Args args, Context&) {
  const auto scale = std::pow(10.0, static_cast<double>(*args[1].whole()));
  return Value(std::round(to_float(args[0]) * scale) / scale);
}

Result<Value> plus_one(Args args, Context&) {
  return Value(static_cast<std::int64_t>(static_cast<std::uint64_t>(whole_of(args[0])) + 1), type::kInt64);
}

template <char sign>
Result<Value> calculated_real(Args args, Context&) {
  auto out = to_float(args[0]);
  for (const auto& arg : args.subspan(1)) {
    const auto by = to_float(arg);
    if (sign == '/' && by == 0) return invalid("decimal division by 0");
    if (sign == '+') out += by;
    if (sign == '-') out -= by;
    if (sign == '*') out *= by;
    if (sign == '/') out /= by;
    if (sign == '<') out = std::min(out, by);
    if (sign == '>') out = std::max(out, by);
  }
  // Sprig calculates in decimal, so 0.1 + 0.2 is 0.3.
  return Value(std::strtod(std::format("{:.15g}", out).c_str(), nullptr));
}

// From `first` up to, but without, `end`.
Result<Value> steps(double first, double end, double step, Context& context) {
  const auto count = step == 0 ? 0 : std::ceil((end - first) / step);
  if (count > limits::kTemplateBytesMax || std::abs(first) + std::abs(end) > 0x1p53)
    return invalid("the range is too large");
  Value::List out;
  for (std::int64_t i = 0; static_cast<double>(i) < count; ++i) {
    TRY(context.charge(limits::kTemplateStepWork));
    out.emplace_back(static_cast<std::int64_t>(first + static_cast<double>(i) * step));
  }
  return Value(std::move(out), "[]int");
}

Result<Value> until_step(Args args, Context& context) {
  return steps(to_float(args[0]), to_float(args[1]), to_float(args[2]), context);
}

// Works like the program seq: `seq last`, `seq first last` or `seq first step last`.
Result<Value> sequence(Args args, Context& context) {
  if (args.empty() || args.size() > 3) return Value(std::string());
  const double first = args.size() == 1 ? 1 : to_float(args[0]), last = to_float(args.back());
  const double direction = last < first ? -1 : 1;
  TRY(const auto all,
      steps(first, last + direction, args.size() == 3 ? to_float(args[1]) : direction, context));
  std::string out;
  for (const auto& number : *all.list()) out += (out.empty() ? "" : " ") + to_text(number);
  return Value(std::move(out));
}

// ---- lists ---------------------------------------------------------------------------------------

Value::List items_of(const Value& value) { return value.list() == nullptr ? Value::List() : *value.list(); }
bool same_value(const Value& a, const Value& b) { return a.type() == b.type() && to_json(a) == to_json(b); }

Result<Value> prepended(Args args, Context&) {
  auto out = items_of(args[0]);
  out.insert(out.begin(), args[1].held());
  return Value(std::move(out), type::kAnys);
}

Result<Value> without_items(Args args, Context&) {
  auto out = items_of(args[0]);
  for (const auto& unwanted : args.subspan(1))
    std::erase_if(out, [&](const Value& item) { return same_value(item, unwanted); });
  return Value(std::move(out), type::kAnys);
}

Result<Value> slice_of(Args args, Context&) {
  const auto all = items_of(args[0]);
  const auto size = static_cast<std::int64_t>(all.size());
  const auto begin = args.size() > 1 ? whole_of(args[1]) : 0,
             end = args.size() > 2 ? whole_of(args[2]) : size;
  if (begin < 0 || begin > end || end > size) return invalid("slice index out of range");
  return Value(Value::List(all.begin() + begin, all.begin() + end), type::kAnys);
}

Result<Value> to_texts(Args args, Context&) {
  std::vector<std::string> out;
  for (const auto& item : items_of(args[0])) out.push_back(to_text(item));
  return texts(std::move(out));
}

Result<Value> all_true(Args args, Context&) { return Value(std::ranges::all_of(args, &Value::truth)); }
Result<Value> any_true(Args args, Context&) { return Value(std::ranges::any_of(args, &Value::truth)); }
Result<Value> deep_equal(Args args, Context&) { return Value(same_value(args[0], args[1])); }
Result<Value> unchanged(Args args, Context&) { return args[0]; }
Result<Value> raw_json(Args args, Context&) { return Value(to_json(args[0], {.for_html = false})); }

// ---- maps ----------------------------------------------------------------------------------------

const Value* member_of(const Value& map, const std::string& key) {
  return map.map() != nullptr && map.map()->contains(key) ? &map.map()->at(key) : nullptr;
}

template <bool named>
Result<Value> with_keys(Args args, Context&) {
  auto out = args[0].map() == nullptr ? Value::Map() : *args[0].map();
  std::erase_if(out, [&](const auto& item) {
    return named != std::ranges::any_of(args.subspan(1),
                                        [&](const Value& key) { return *plain_text(key) == item.first; });
  });
  return Value(std::move(out), type::kAnyMap);
}

Result<Value> pluck(Args args, Context&) {
  Value::List out;
  for (const auto& map : args.subspan(1))
    if (const auto* found = member_of(map, text_at(args, 0))) out.push_back(*found);
  return Value(std::move(out), type::kAnys);
}

// dig "a" "b" default map
Result<Value> dig(Args args, Context&) {
  const auto* at = &args.back();
  for (const auto& key : args.first(args.size() - 2))
    if ((at = member_of(*at, to_text(key))) == nullptr) return args[args.size() - 2];
  return *at;
}

std::string kind_name(const Value& value) {
  if (value.list() != nullptr) return "slice";
  if (value.map() != nullptr) return "map";
  if (value.text() != nullptr) return "string";
  return value.type().empty() ? "invalid" : value.type().starts_with('*') ? "ptr" : std::string(value.type());
}

Result<Value> kind_of(Args args, Context&) { return Value(kind_name(args[0])); }
Result<Value> kind_is(Args args, Context&) { return Value(kind_name(args[1]) == text_at(args, 0)); }
Result<Value> type_name(Args args, Context&) {
  return Value(std::string(args[0].type().empty() ? "<nil>" : args[0].type()));
}
Result<Value> type_is(Args args, Context&) { return Value(args[1].type() == text_at(args, 0)); }

constexpr Function kSprigValueFunctions[] = {
    {"sprig_float64", "a", to_real},
    {"sprig_floor", "a", floor_of},
    {"sprig_ceil", "a", ceiling_of},
    {"sprig_round", "ai", rounded},
    {"sprig_add1", "a", plus_one},
    {"sprig_addf", "aa*", calculated_real<'+'>},
    {"sprig_subf", "aa*", calculated_real<'-'>},
    {"sprig_mulf", "aa*", calculated_real<'*'>},
    {"sprig_divf", "aa*", calculated_real<'/'>},
    {"sprig_minf", "aa*", calculated_real<'<'>},
    {"sprig_maxf", "aa*", calculated_real<'>'>},
    {"sprig_untilStep", "iii", until_step},
    {"sprig_seq", "i*", sequence},
    {"sprig_prepend", "aa", prepended},
    {"sprig_without", "aa*", without_items},
    {"sprig_slice", "aa*", slice_of},
    {"sprig_toStrings", "a", to_texts},
    {"sprig_all", "a*", all_true},
    {"sprig_any", "a*", any_true},
    {"sprig_deepEqual", "aa", deep_equal},
    {"sprig_deepCopy", "a", unchanged},
    {"sprig_toRawJson", "a", raw_json},
    {"sprig_pick", "as*", with_keys<true>},
    {"sprig_omit", "as*", with_keys<false>},
    {"sprig_pluck", "sa*", pluck},
    {"sprig_dig", "aaaa*", dig},
    {"sprig_kindOf", "a", kind_of},
    {"sprig_kindIs", "sa", kind_is},
    {"sprig_typeOf", "a", type_name},
    {"sprig_typeIs", "sa", type_is},
};

}  // namespace

std::span<const Function> sprig_value_functions() { return kSprigValueFunctions; }

}  // namespace core::tmpl
