// SPDX-License-Identifier: MPL-2.0
// Functions on lists and maps: searching and rearranging them.
#include <algorithm>

#include "core/base/text/integer.h"
#include "core/base/text/text_search.h"
#include "core/template/functions/function.h"
#include "core/template/print.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

// Values of different kinds are never equal: 1 is not 1.0.
bool same(const Value& a, const Value& b) {
  if (const auto* x = plain_text(a), *y = plain_text(b); x != nullptr || y != nullptr)
    return x != nullptr && y != nullptr && *x == *y;
  if (a.whole() != nullptr && b.whole() != nullptr) return *a.whole() == *b.whole();
  if (a.natural() != nullptr && b.natural() != nullptr) return *a.natural() == *b.natural();
  if (a.real() != nullptr && b.real() != nullptr) return *a.real() == *b.real();
  return a.boolean() != nullptr && b.boolean() != nullptr && *a.boolean() == *b.boolean();
}
bool holds(const Value& in, const Value& value) {
  if (const auto* list = in.list())
    return std::any_of(list->begin(), list->end(), [&](const Value& item) { return same(item, value); });
  const auto *text = plain_text(in), *part = plain_text(value);
  return text != nullptr && part != nullptr && text->find(*part) != text->npos;
}
std::ptrdiff_t count_held(const Value& wanted, const Value& in) {
  if (wanted.list() == nullptr) return 0;
  return std::count_if(wanted.list()->begin(), wanted.list()->end(),
                       [&](const Value& value) { return holds(in, value); });
}

Result<Value> in(Args args, Context&) { return Value(holds(args[0], args[1])); }
Result<Value> contains(Args args, Context&) { return Value(holds(args[1], args[0])); }
Result<Value> contains_all(Args args, Context&) {
  return Value(count_held(args[0], args[1]) == static_cast<std::ptrdiff_t>(args[0].size()));
}
Result<Value> contains_any(Args args, Context&) { return Value(count_held(args[0], args[1]) > 0); }
Result<Value> contains_none(Args args, Context&) { return Value(count_held(args[0], args[1]) == 0); }
Result<Value> contains_not_all(Args args, Context&) {
  return Value(count_held(args[0], args[1]) != static_cast<std::ptrdiff_t>(args[0].size()));
}

Result<Value> loop(Args args, Context&) {
  if (args.empty() || args.size() > 2)
    return invalid("loop: wrong number of arguments, expected 1 or 2, but got " +
                   std::to_string(args.size()));
  std::int64_t ends[] = {0, 0};
  for (std::size_t i = 0; i < args.size(); ++i) {
    auto& end = ends[i + 2 - args.size()];
    if (args[i].whole() != nullptr) {
      end = *args[i].whole();
    } else if (args[i].natural() != nullptr) {
      end = static_cast<std::int64_t>(*args[i].natural());
    } else if (const auto* text = plain_text(args[i])) {
      const auto number = parse_integer<std::int64_t>(*text);
      if (!number)
        return invalid("loop: strconv.ParseInt: parsing " + quoted_as_go(*text) + ": invalid syntax");
      end = *number;
    } else {
      return invalid("loop: bad argument type: " + std::string(args[i].type()) +
                     ": loop needs whole numbers");
    }
  }
  return Value(Value::Counter{ends[0], ends[1]});
}

// ---- paths as trees ------------------------------------------------------------------------------

struct Branch {  // while it is built
  std::map<std::string, Branch, std::less<>> members;
  std::optional<Value> leaf;
};
Value to_value(const Branch& branch) {
  if (branch.leaf) return branch.leaf->held();
  Value::Map out;
  for (const auto& [name, member] : branch.members) out.emplace(name, to_value(member));
  return Value(std::move(out), type::kAnyMap).held();
}

// "a/b/c" with its value becomes {a: {b: {c: value}}}.
Status plant(Branch& root, std::string_view function, const std::string& path, const Value& value) {
  auto* at = &root;
  for (std::size_t begin = 0; begin <= path.size();) {
    const auto end = std::min(path.find('/', begin), path.size());
    const auto name = path.substr(begin, end - begin);
    begin = end + 1;
    if (name.empty() && end < path.size()) continue;
    at = &at->members[name];
    if (at->leaf && end < path.size())
      return invalid(std::string(function) + ": not a map: " + quoted_as_go(path) + ": " +
                     quoted_as_go(name) + " already has value " +
                     *print_format("%q", std::vector{*at->leaf}));
  }
  at->leaf = value;
  return ok_status();
}

Result<Value> explode(Args args, Context&) {
  Branch root;
  if (args[0].list() != nullptr)
    for (const auto& pair : *args[0].list())
      TRY(plant(root, "explode", *pair.record()->find("Key")->text(), *pair.record()->find("Value")));
  return to_value(root).bare();
}
Result<Value> explode_map(Args args, Context&) {
  Branch root;
  if (args[0].map() != nullptr)
    for (const auto& [path, value] : *args[0].map()) TRY(plant(root, "explodeMap", path, value));
  return to_value(root).bare();
}

// Merges nested maps, too. Of two other values with the same name, `b` wins only if `b_wins` is set.
Value merged(const Value& a, const Value& b, bool b_wins) {
  if (a.map() == nullptr || b.map() == nullptr) return b_wins ? b : a;
  auto out = *a.map();
  for (const auto& [name, value] : *b.map())
    if (const auto [known, is_new] = out.emplace(name, value); !is_new)
      known->second = merged(known->second, value, b_wins);
  return {std::move(out), type::kAnyMap};
}
// The last argument, which may come from a pipeline, is the map to change: the first function only adds to
// it, the second also replaces its values.
Result<Value> merge_map(Args args, Context&) { return merged(args[1], args[0], false); }
Result<Value> merge_map_over(Args args, Context&) { return merged(args[1], args[0], true); }

Result<Value> split_to_map(Args args, Context& context) {
  const auto &between = text_at(args, 0), &assigns = text_at(args, 1);
  const auto& text = text_at(args, 2);
  TRY(context.charge(8 * text.size()));
  Value::Map out;
  for (std::size_t begin = 0; begin < text.size();) {
    const auto end = std::min(between.empty() ? text.npos : find_text(text, between, begin), text.size());
    const auto item = text.substr(begin, end - begin);
    const auto middle = assigns.empty() ? item.npos : find_text(item, assigns);
    out.insert_or_assign(
        item.substr(0, middle),
        Value(middle == item.npos ? std::string() : item.substr(middle + assigns.size())).held());
    begin = end + between.size();
    if (between.empty()) break;
  }
  return Value(std::move(out), type::kAnyMap);
}

constexpr Function kCollectionFunctions[] = {{"in", "aa", in},
                                             {"contains", "aa", contains},
                                             {"containsAll", "La", contains_all},
                                             {"containsAny", "La", contains_any},
                                             {"containsNone", "La", contains_none},
                                             {"containsNotAll", "La", contains_not_all},
                                             {"loop", "a*", loop},
                                             {"explode", "P", explode},
                                             {"explodeMap", "M", explode_map},
                                             {"merge", "MM", merge_map},
                                             {"mergeMap", "MM", merge_map},
                                             {"mergeMapWithOverride", "MM", merge_map_over},
                                             {"splitToMap", "sss", split_to_map}};

}  // namespace

std::span<const Function> collection_functions() { return kCollectionFunctions; }

}  // namespace core::tmpl
