// SPDX-License-Identifier: MPL-2.0
// The services and variables of this cluster itself.
#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/template/answers.h"
#include "core/template/functions/function.h"

namespace core::tmpl {
namespace {

// "nomad/jobs/shop@space.region"
Need variable_need(Need::Source source, const std::string& text) {
  Need out{.source = source, .path = text};
  if (const auto at = text.rfind('@'); at != text.npos) {
    out.path = text.substr(0, at);
    out.space = text.substr(at + 1);
    if (const auto dot = out.space.find('.'); dot != text.npos) {
      out.datacenter = out.space.substr(dot + 1);
      out.space.erase(dot);
    }
  }
  // The end of a prefix counts: "app/" does not list "apple".
  out.path.erase(0, out.path.find_first_not_of(" /"));
  if (source == Need::Source::variable) out.path.erase(out.path.find_last_not_of(" /") + 1);
  return out;
}

Result<Value> variable(Args args, Context& context) {
  const auto* value = context.ask(variable_need(Need::Source::variable, text_at(args, 0)), true);
  return value == nullptr ? Value(Value::Map(), type::kVariable) : *value;
}
Result<Value> variable_exists(Args args, Context& context) {
  const auto* value = context.ask(variable_need(Need::Source::variable, text_at(args, 0)), false);
  return Value(value != nullptr && value->valid());
}
Result<Value> variables(Args args, Context& context) {
  const auto* value =
      context.ask(variable_need(Need::Source::variables, args.empty() ? "" : text_at(args, 0)), false);
  return value == nullptr || value->list() == nullptr ? Value(Value::List(), type::kAnys) : *value;
}
Result<Value> variables_there(Args args, Context& context) {
  const auto need = variable_need(Need::Source::variables, args.empty() ? "" : text_at(args, 0));
  const auto* value = context.ask(need, false);
  if (value != nullptr && value->size() > 0) return *value;
  context.await(need);
  return Value(Value::List(), type::kAnys);
}

Result<Value> nomad_services(Args, Context& context) {
  const auto* value = context.ask({.source = Need::Source::nomad_services}, false);
  return value == nullptr ? Value(Value::List(), type::kSnippets) : *value;
}

// A text for the jobs of the ingress. Waits until there is one.
Result<Value> nomad_ingress(Args args, Context& context) {
  const auto* value = context.ask({.source = Need::Source::ingress, .path = text_at(args, 0)}, true);
  return value == nullptr ? Value(std::string()) : *value;
}

// Chooses `count` instances by a hash: always the same ones for one key, and others for other keys.
Value chosen(const Value::List& all, std::int64_t count, const std::string& key) {
  std::vector<std::pair<std::string, const Value*>> hashed;
  for (const auto& one : all) hashed.emplace_back(sha256(key + *one.record()->find("ID")->text()), &one);
  std::sort(hashed.begin(), hashed.end());
  Value::List out;
  for (const auto& [_, one] : hashed)
    if (static_cast<std::int64_t>(out.size()) < count) out.push_back(*one);
  return {std::move(out), type::kServices};
}

// nomadService "tag.name@region", or nomadService 2 "key" "tag.name@region"; tag and region may be left out.
Result<Value> instances_of(Args args, Context& context, bool only_passing) {
  if (args.size() != 1 && args.size() != 3)
    return invalid("nomadService: wrong number of arguments, expected 1 or 3, but got " +
                   std::to_string(args.size()));
  const auto* name = plain_text(args.back());
  const auto* count = args.size() == 3 ? args[0].whole() : nullptr;
  const auto* key = args.size() == 3 ? plain_text(args[1]) : nullptr;
  if (name == nullptr || (args.size() == 3 && (count == nullptr || key == nullptr)))
    return invalid("nomadService expects a name, or a count, a key and a name");
  Need need{.source = Need::Source::nomad_service, .path = name->substr(0, name->find('@'))};
  if (need.path.size() < name->size()) need.datacenter = name->substr(need.path.size() + 1);
  std::string tag;
  if (const auto dot = need.path.rfind('.'); dot != need.path.npos) {
    tag = need.path.substr(0, dot);
    need.path.erase(0, dot + 1);
  }
  const auto* known = context.ask(need, false);
  Value::List tagged;
  if (known != nullptr && known->list() != nullptr)
    for (const auto& one : *known->list())
      if (tag.empty() || has_tag(one, tag)) tagged.push_back(one);
  const auto fails = [](const Value& one) { return *one.record()->find("Status")->text() != "passing"; };
  if (only_passing && !std::ranges::all_of(tagged, fails)) std::erase_if(tagged, fails);
  return count == nullptr ? Value(std::move(tagged), type::kServices) : chosen(tagged, *count, *key);
}

Result<Value> nomad_service(Args args, Context& context) { return instances_of(args, context, false); }
// As in DNS: leaves out instances that fail their checks, unless all do.
Result<Value> nomad_service_passing(Args args, Context& context) { return instances_of(args, context, true); }

// ---- methods of a variable -----------------------------------------------------------------------

Result<Value> items(Args args, Context&) {
  Value::Map out;
  for (const auto& [name, item] : *args[0].map()) out.emplace(name, Value(*plain_text(item)));
  return Value(std::move(out), type::kTextMap);
}
Result<Value> keys(Args args, Context&) {
  std::vector<std::string> out;
  for (const auto& [name, _] : *args[0].map()) out.push_back(name);
  return texts(std::move(out));
}
Result<Value> values(Args args, Context&) {
  std::vector<std::string> out;
  for (const auto& [_, item] : *args[0].map()) out.push_back(*plain_text(item));
  return texts(std::move(out));
}
Result<Value> tuples(Args args, Context&) {
  Value::List out;
  for (const auto& [name, item] : *args[0].map())
    out.emplace_back(Value::Record{{{"K", Value(name)}, {"V", Value(*plain_text(item))}}}, type::kAny);
  return Value(std::move(out), type::kAnys);
}
// Every item has it. There is none while the variable is not known.
Result<Value> metadata(Args args, Context&) {
  const auto& all = *args[0].map();
  return all.empty() ? variable_meta({.path = ""}) : *all.begin()->second.record()->find("Metadata");
}
Result<Value> parent(Args args, Context& context) {
  TRY(const auto meta, metadata(args, context));
  auto out = *meta.record();
  out.text_field = {};
  out.fields.emplace_back("Items", args[0]);
  return Value(std::move(out), type::kAny);
}

constexpr Function kNomadFunctions[] = {
    {"nomadVar", "s", variable},           {"nomadVarExists", "s", variable_exists},
    {"nomadVarList", "s*", variables},     {"nomadVarListSafe", "s*", variables_there},
    {"nomadIngress", "s", nomad_ingress},  {"nomadServices", "", nomad_services},
    {"nomadService", "a*", nomad_service}, {"nomadServicePassing", "a*", nomad_service_passing}};
constexpr Function kVariableMethods[] = {
    {"Items", "", items}, {"ItemsMap", "", items}, {"Metadata", "", metadata}, {"Parent", "", parent},
    {"Keys", "", keys},   {"Values", "", values},  {"Tuples", "", tuples}};

}  // namespace

std::span<const Function> nomad_functions() { return kNomadFunctions; }
std::span<const Function> variable_methods() { return kVariableMethods; }

}  // namespace core::tmpl
