// SPDX-License-Identifier: MPL-2.0
// The methods of scratch, such as scratch.Set, which store values beyond the block in which they were
// found. Those that store print nothing.
#include "core/template/functions/function.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

Result<Value> scratch_get(Args args, Context& context) {
  const auto found = context.scratch.find(text_at(args, 1));
  return found == context.scratch.end() ? Value() : found->second;
}
Result<Value> scratch_has(Args args, Context& context) {
  return Value(context.scratch.contains(text_at(args, 1)));
}
Result<Value> set(Args args, Context& context) {
  context.scratch.insert_or_assign(text_at(args, 1), args[2]);
  return Value(std::string());
}
Result<Value> set_once(Args args, Context& context) {
  context.scratch.emplace(text_at(args, 1), args[2]);
  return Value(std::string());
}

Result<Value> put(Args args, Context& context, bool over) {
  const auto& name = text_at(args, 1);
  auto& value = context.scratch.try_emplace(name, Value(Value::Map(), type::kAnyMap)).first->second;
  if (value.map() == nullptr) return invalid(quoted_as_go(name) + " is not a map");
  TRY(context.charge(16 * value.size()));
  auto members = *value.map();
  const auto [known, is_new] = members.emplace(text_at(args, 2), args[3].held());
  if (!is_new && over) known->second = args[3].held();
  value = Value(std::move(members), type::kAnyMap);
  return Value(std::string());
}
Result<Value> map_set(Args args, Context& context) { return put(args, context, true); }
Result<Value> map_set_once(Args args, Context& context) { return put(args, context, false); }

Result<Value> map_values(Args args, Context& context) {
  const auto& name = text_at(args, 1);
  const auto found = context.scratch.find(name);
  if (found == context.scratch.end()) return Value::nil(type::kAnys);
  if (found->second.map() == nullptr) return invalid(quoted_as_go(name) + " is not a map");
  Value::List out;
  for (const auto& [_, value] : *found->second.map()) out.push_back(value);
  return Value(std::move(out), type::kAnys);
}

constexpr Function kScratchMethods[] = {
    {"Key", "s", scratch_has},     {"Get", "s", scratch_get},  {"Set", "sa", set},
    {"SetX", "sa", set_once},      {"MapSet", "ssa", map_set}, {"MapSetX", "ssa", map_set_once},
    {"MapValues", "s", map_values}};

}  // namespace

std::span<const Function> scratch_methods() { return kScratchMethods; }

}  // namespace core::tmpl
