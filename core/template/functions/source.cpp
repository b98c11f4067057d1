// SPDX-License-Identifier: MPL-2.0
// Functions for data from outside: the environment, keys, secrets, files, the time. While an answer is not
// known, they return an empty value of the right type.
#include <algorithm>

#include "core/template/functions/function.h"
#include "core/template/layout.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

// ---- environment ---------------------------------------------------------------------------------

const std::string* variable_of(Context& context, const std::string& name) {
  const auto found = context.outside.environment.find(name);
  return found == context.outside.environment.end() ? nullptr : &found->second;
}
Result<Value> env(Args args, Context& context) {
  const auto* value = variable_of(context, text_at(args, 0));
  return Value(value == nullptr ? std::string() : *value);
}
Result<Value> env_or_default(Args args, Context& context) {
  const auto* value = variable_of(context, text_at(args, 0));
  return Value(value == nullptr || value->empty() ? text_at(args, 1) : *value);
}
Result<Value> must_env(Args args, Context& context) {
  const auto* value = variable_of(context, text_at(args, 0));
  if (value == nullptr) return invalid("required env var " + text_at(args, 0) + " not set");
  return Value(*value);
}

// ---- keys ----------------------------------------------------------------------------------------

// "shop/name?ns=team@dc1"
Result<Need> key_need(Need::Source source, const std::string& text) {
  const auto at = text.rfind('@');
  Need need{
      .source = source, .path = text.substr(0, at), .datacenter = at == text.npos ? "" : text.substr(at + 1)};
  if (need.path.starts_with('/')) need.path.erase(0, 1);
  TRY(need.space, take_consul_query(need.path));
  return need;
}

Result<Value> key(Args args, Context& context) {
  if (text_at(args, 0).empty()) return Value(std::string());
  TRY(const auto need, key_need(Need::Source::key, text_at(args, 0)));
  const auto* value = context.ask(need, true);
  return value == nullptr ? Value(std::string()) : *value;
}
Result<Value> key_or_default(Args args, Context& context) {
  if (text_at(args, 0).empty()) return Value(text_at(args, 1));
  TRY(const auto need, key_need(Need::Source::key, text_at(args, 0)));
  const auto* value = context.ask(need, false);
  return value == nullptr || !value->truth() ? Value(text_at(args, 1)) : *value;
}
Result<Value> key_exists(Args args, Context& context) {
  if (text_at(args, 0).empty()) return Value(false);
  TRY(const auto need, key_need(Need::Source::key, text_at(args, 0)));
  const auto* value = context.ask(need, false);
  return Value(value != nullptr && value->valid());
}

Result<Value> pairs(Args args, Context& context, bool deep, bool must_exist) {
  Value::List out;
  if (text_at(args, 0).empty()) return Value(std::move(out), type::kPairs);
  TRY(const auto need, key_need(Need::Source::keys, text_at(args, 0)));
  const auto* known = context.ask(need, false);
  if (known != nullptr && known->list() != nullptr)
    for (const auto& pair : *known->list()) {
      const auto& name = *pair.record()->find("Key")->text();
      if (!name.empty() && !name.ends_with('/') && (deep || name.find('/') == name.npos)) out.push_back(pair);
    }
  if (must_exist && out.empty()) context.await(need);
  return Value(std::move(out), type::kPairs);
}
Result<Value> ls(Args args, Context& context) { return pairs(args, context, false, false); }
Result<Value> tree(Args args, Context& context) { return pairs(args, context, true, false); }
Result<Value> safe_ls(Args args, Context& context) { return pairs(args, context, false, true); }
Result<Value> safe_tree(Args args, Context& context) { return pairs(args, context, true, true); }

// ---- others --------------------------------------------------------------------------------------

Result<Value> file(Args args, Context& context) {
  if (!context.outside.read_file) return invalid("file: reading files is not available in this context");
  TRY(auto text, context.outside.read_file(text_at(args, 0)));
  TRY(context.charge(text.size()));
  Value out(std::move(text));
  if (text_at(args, 0).find("secrets/") != std::string::npos) context.note_secret(out);
  return out;
}

Result<Value> timestamp(Args args, Context& context) {
  if (!context.outside.now) return invalid("timestamp: the current time is not available in this context");
  if (args.size() > 1)
    return invalid("timestamp: wrong number of arguments, expected 0 or 1, but got " +
                   std::to_string(args.size()));
  const auto now = *context.outside.now;
  if (!args.empty() && text_at(args, 0) == "unix") return Value(std::to_string(now.ns / 1'000'000'000));
  return Value(format_time(now, args.empty() ? "2006-01-02T15:04:05Z07:00" : text_at(args, 0)));
}

Result<Value> sockaddr(Args args, Context& context) {
  if (!context.outside.addresses)
    return invalid("sockaddr: the host's addresses are not available in this context");
  std::string text;
  for (const auto& arg : args) text += (text.empty() ? "" : " ") + *plain_text(arg);
  TRY(auto out, context.outside.addresses("{{ " + text + " }}"));
  return Value(std::move(out));
}

Result<Value> execute_template(Args args, Context& context) {
  if (args.empty() || args.size() > 2)
    return invalid("executeTemplate: wrong number of arguments, expected 1 or 2, but got " +
                   std::to_string(args.size()));
  if (plain_text(args[0]) == nullptr) return invalid("executeTemplate: the name must be a string");
  TRY(auto text, context.render(text_at(args, 0), args.size() > 1 ? args[1] : Value()));
  return Value(std::move(text));
}

// Any user who submits jobs can write templates. These functions would run programs and write files with
// the rights of the agent.
Result<Value> refused(Args, Context&) {
  return invalid(
      "function is disabled: templates must not run programs or write files with the agent's rights");
}

Result<Value> scratch(Args, Context&) { return Value(Value::Record(), type::kScratch); }

constexpr Function kSourceFunctions[] = {{"env", "s", env},
                                         {"envOrDefault", "ss", env_or_default},
                                         {"mustEnv", "s", must_env},
                                         {"key", "s", key},
                                         {"keyOrDefault", "ss", key_or_default},
                                         {"keyExists", "s", key_exists},
                                         {"ls", "s", ls},
                                         {"tree", "s", tree},
                                         {"safeLs", "s", safe_ls},
                                         {"safeTree", "s", safe_tree},
                                         {"file", "s", file},
                                         {"timestamp", "s*", timestamp},
                                         {"sockaddr", "s*", sockaddr},
                                         {"executeTemplate", "a*", execute_template},
                                         {"plugin", "s*", refused},
                                         {"writeToFile", "s*", refused},
                                         {"scratch", "", scratch}};

}  // namespace

std::span<const Function> source_functions() { return kSourceFunctions; }

}  // namespace core::tmpl
