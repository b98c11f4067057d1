// SPDX-License-Identifier: MPL-2.0
#include "core/client/env/env.h"

#include <algorithm>
#include <format>

#include "core/base/assert.h"
#include "core/client/env/env_ports.h"
#include "core/model/job/identity.h"

namespace core::client {
namespace {

using Env = std::map<std::string, std::string>;

void set_if(Env& env, const std::string& name, std::string_view value) {
  if (!value.empty()) env[name] = value;
}

void add_limits(const model::Resources& resources, Env& env) {
  env["NOMAD_CPU_LIMIT"] = std::to_string(resources.cpu);
  env["NOMAD_MEMORY_LIMIT"] = std::to_string(resources.memory_mb);
  if (resources.memory_max_mb > 0) env["NOMAD_MEMORY_MAX_LIMIT"] = std::to_string(resources.memory_max_mb);
}

// Tells programs which of the NVIDIA GPUs they may use.
constexpr const char* kVisibleGpus = "NVIDIA_VISIBLE_DEVICES";

void add_held(const EnvSource& from, Env& env) {
  const auto found = from.alloc.held->find(from.task.name);
  if (found == from.alloc.held->end()) return;
  const auto& held = found->second;
  if (!held.cores.empty()) env["NOMAD_CPU_CORES"] = held.cores.text();
  for (const auto& group : held.devices) {
    if (group.vendor != "nvidia" || group.type != "gpu") continue;
    auto& ids = env[kVisibleGpus];
    for (const auto& id : group.ids) ids += (ids.empty() ? "" : ",") + id;
  }
}

void add_names(const EnvSource& from, Env& env) {
  const auto& job = *from.alloc.job;
  env["NOMAD_ALLOC_ID"] = from.alloc.id.text;
  env["NOMAD_SHORT_ALLOC_ID"] = from.alloc.id.text.substr(0, 8);
  env["NOMAD_ALLOC_NAME"] = from.alloc.name;
  if (const auto index = model::name_index(from.alloc.name))
    env["NOMAD_ALLOC_INDEX"] = std::to_string(*index);
  env["NOMAD_TASK_NAME"] = from.task.name;
  env["NOMAD_GROUP_NAME"] = from.alloc.task_group;
  env["NOMAD_JOB_ID"] = job.id.text;
  env["NOMAD_JOB_NAME"] = job.name;
  set_if(env, "NOMAD_JOB_PARENT_ID", job.parent_id);
  env["NOMAD_NAMESPACE"] = from.alloc.ns;
  set_if(env, "NOMAD_DC", from.node.datacenter);
  set_if(env, "NOMAD_REGION", from.region);
}

std::string upper(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  return text;
}

// The task's meta over its group's over its job's, each key as written and in capitals. Keys that a dispatch
// may set are empty if it did not.
Env meta_of(const EnvSource& from) {
  Env out;
  const auto add = [&](const std::string& key, const std::string& value) {
    const auto name = clean_name(key);
    out["NOMAD_META_" + upper(name)] = value;
    out["NOMAD_META_" + name] = value;
  };
  const auto& job = *from.alloc.job;
  const auto* group = job.group(from.alloc.task_group);
  ASSERT(group != nullptr);
  if (job.parameterized)
    for (const auto& key : job.parameterized->meta_optional) add(key, "");
  for (const auto* meta : {&job.meta, &group->meta, &from.task.meta})
    for (const auto& [key, value] : *meta) add(key, value);
  return out;
}

Env node_values(const model::Node& node, std::string_view region) {
  Env values;
  values["node.unique.id"] = node.id.text;
  values["node.unique.name"] = node.name;
  values["node.class"] = node.node_class;
  values["node.pool"] = node.node_pool;
  values["node.datacenter"] = node.datacenter;
  values["node.region"] = region;
  for (std::size_t i = 0; i < node.attributes.size(); ++i)
    values["attr." + std::string(node.attributes.at(i).first)] = node.attributes.at(i).second;
  for (std::size_t i = 0; i < node.meta.size(); ++i)
    values["meta." + std::string(node.meta.at(i).first)] = node.meta.at(i).second;
  return values;
}

bool in_name(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

// `find` returns the value of a name, or null to leave its ${...} as it is.
template <class Find>
std::string interpolate(std::string_view text, const Find& find) {
  std::string out;
  for (;;) {
    const auto open = text.find("${");
    const auto close = open == std::string_view::npos ? open : text.find('}', open);
    if (close == std::string_view::npos) return out.append(text);
    auto name = text.substr(open + 2, close - open - 2);
    while (!name.empty() && name.front() == ' ') name.remove_prefix(1);
    while (!name.empty() && name.back() == ' ') name.remove_suffix(1);
    out.append(text.substr(0, open));
    const auto* value = find(name);
    out.append(value != nullptr ? std::string_view(*value) : text.substr(open, close + 1 - open));
    text.remove_prefix(close + 1);
  }
}

void replace_into(json::Writer& w, json::Value v, const TaskEnv& env) {
  switch (v.kind()) {
    case json::Kind::string:
      return w.string(env.replace(v.string()));
    case json::Kind::array:
      w.begin_array();
      for (std::size_t i = 0; i < v.size(); ++i) replace_into(w, v.element(i), env);
      return w.end_array();
    case json::Kind::object:
      w.begin_object();
      for (std::size_t i = 0; i < v.size(); ++i) {
        w.key(v.name(i));
        replace_into(w, v.member(i), env);
      }
      return w.end_object();
    case json::Kind::null:
    case json::Kind::boolean:
    case json::Kind::number:
      return w.raw(v.text());
  }
}

}  // namespace

TaskEnv::TaskEnv(const EnvSource& from) : node_(node_values(from.node, from.region)) {
  ASSERT(from.alloc.job != nullptr);
  auto& env = variables_;
  env["NOMAD_ALLOC_DIR"] = from.alloc_dir;
  env["NOMAD_TASK_DIR"] = from.task_dir;
  env["NOMAD_SECRETS_DIR"] = from.secrets_dir;
  const auto placed = from.alloc.task_resources->find(from.task.name);
  if (placed != from.alloc.task_resources->end())
    add_limits(placed->second, env);
  else if (from.task.resources)
    add_limits(*from.task.resources, env);
  add_held(from, env);
  add_names(from, env);
  add_ports(from.alloc, from.task, {from.group_ip, from.group_interface}, env);
  if (const auto* group = from.alloc.job->group(from.alloc.task_group)) add_upstreams(*group, env);
  if (std::ranges::any_of(model::identities_of(from.task), &model::WorkloadIdentity::env))
    env["NOMAD_UNIX_ADDR"] = std::format("unix://{}/api.sock", from.secrets_dir);
  auto meta = meta_of(from);
  for (auto& [name, value] : meta) value = replace(value);
  env.merge(meta);
  const bool has_gpus = env.contains(kVisibleGpus);
  if (from.host_env != nullptr)
    for (const auto& [name, value] : *from.host_env)
      if (env.try_emplace(name, value).second) inherited_.insert(name);
  // The env block may refer to all of the above, but not to itself: its map does not keep the order of the
  // file.
  Env own;
  for (const auto& [name, value] : from.task.env) own[replace(name)] = replace(value);
  if (has_gpus) own.erase(kVisibleGpus);  // the job must not choose other GPUs
  for (auto& [name, value] : own) {
    if (value.find("${VAULT_") != value.npos || value.find("${CONSUL_") != value.npos ||
        value.find("${NOMAD_TOKEN") != value.npos || value.find("${secret.") != value.npos)
      awaiting_tokens_[name] = value;
    inherited_.erase(name);
    env[name] = std::move(value);
  }
}

bool is_token_variable(std::string_view name) {
  return name == "CONSUL_TOKEN" || name == "CONSUL_HTTP_TOKEN" || name == "VAULT_TOKEN" ||
         name == "VAULT_NAMESPACE" || name == "NOMAD_TOKEN" || name.starts_with("NOMAD_TOKEN_") ||
         name.starts_with(kSecretPrefix);
}

void TaskEnv::set(const std::string& name, std::string value) {
  awaiting_tokens_.erase(name);
  inherited_.erase(name);
  (name.starts_with(kSecretPrefix) ? node_[name.substr(1)] : variables_[name]) = std::move(value);
  if (!is_token_variable(name)) return;
  for (const auto& [other, text] : awaiting_tokens_)
    variables_[other] = interpolate(text, [&](std::string_view token) {
      return is_token_variable(token) || token.starts_with("secret.") ? find(token) : nullptr;
    });
}

Result<std::vector<std::string>> TaskEnv::with_secrets(std::vector<std::string> words) const {
  for (auto& word : words) {
    if (!word.starts_with("${secret.") || word.find('}') != word.size() - 1) continue;
    const auto found = node_.find(word.substr(2, word.size() - 3));
    if (found == node_.end()) return Error{Errc::not_found, "the task has no value for " + word};
    word = found->second;
  }
  return words;
}

void TaskEnv::set_default(const std::string& name, std::string value) {
  if (!variables_.contains(name) || inherited_.contains(name)) set(name, std::move(value));
}

const std::string* TaskEnv::find(std::string_view name) const {
  static const std::string kDollar = "$";
  if (name == "char.dollar") return &kDollar;  // "${char.dollar}{HOME}" is the text "${HOME}"
  constexpr std::string_view kOpen = "env[\"";
  if (name.starts_with(kOpen) && name.ends_with("\"]"))
    name = name.substr(kOpen.size(), name.size() - kOpen.size() - 2);
  else if (name.starts_with("env."))
    name.remove_prefix(4);
  else if (name.starts_with("node.attr.") || name.starts_with("node.meta."))
    name.remove_prefix(5);
  if (const auto it = variables_.find(std::string(name)); it != variables_.end()) return &it->second;
  if (const auto it = node_.find(std::string(name)); it != node_.end()) return &it->second;
  // ${NOMAD_ADDR_web-ui} is the variable NOMAD_ADDR_web_ui.
  const auto cleaned = name.starts_with("NOMAD_") ? variables_.find(clean_name(name)) : variables_.end();
  const bool is_plain = name.find_first_of(" :$") == name.npos;  // not a shell's ${NAME:-default}
  return cleaned != variables_.end() && is_plain ? &cleaned->second : nullptr;
}

std::string TaskEnv::replace(std::string_view text) const {
  return interpolate(text, [this](std::string_view name) { return find(name); });
}

json::Raw TaskEnv::replace(const json::Raw& value) const {
  if (value.text.find("${") == std::string::npos) return value;
  const auto document = json::parse(value.text);
  if (!document.ok()) return value;
  json::Writer w;
  replace_into(w, document->root(), *this);
  return {w.take()};
}

std::string TaskEnv::replace_shell_style(std::string_view text) const {
  std::string out;
  for (std::size_t i = 0; i < text.size();) {
    const bool braced = text.substr(i).starts_with("${");
    const auto start = i + (braced ? 2 : 1);
    auto end = start;
    while (text[i] == '$' && end < text.size() && in_name(text[end])) ++end;
    const bool is_name =
        text[i] == '$' && end > start && (!braced || (end < text.size() && text[end] == '}'));
    const auto found =
        is_name ? variables_.find(std::string(text.substr(start, end - start))) : variables_.end();
    if (found == variables_.end()) {
      out += text[i++];
      continue;
    }
    out += found->second;
    i = end + (braced ? 1 : 0);
  }
  return out;
}

}  // namespace core::client
