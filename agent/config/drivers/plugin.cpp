// SPDX-License-Identifier: MPL-2.0
#include "agent/config/drivers/plugin.h"

#include "core/hcl/diagnostics.h"

namespace agent::config {

using core::Status;
using core::hcl::Value;

std::string suggestion(std::string_view word, const std::vector<std::string_view>& names) {
  const auto near = core::hcl::closest(word, names);
  return near.empty() ? "" : "; did you mean " + core::quoted(near) + "?";
}

PluginConfig::PluginConfig(const Plugin& plugin) : name_(plugin.name) {
  if (plugin.config.text.empty()) return;
  const auto document = core::json::parse(plugin.config.text);
  ASSERT(document.ok());  // written by our own reader
  const auto value = core::hcl::from_json(document->root());
  if (const auto* members = value.map()) members_ = *members;
}

Value PluginConfig::take(std::string_view key) {
  known_.push_back(key);
  const auto it = members_.find(key);
  if (it == members_.end()) return Value();
  auto value = std::move(it->second);
  members_.erase(it);
  return value;
}

Status PluginConfig::read_mode(std::string_view key, bool& is_private) {
  std::string mode = is_private ? "private" : "host";
  TRY(read(key, mode));
  if (mode != "private" && mode != "host")
    return core::invalid(where(key) + "must be \"private\" or \"host\", got " + core::quoted(mode));
  is_private = mode == "private";
  return core::ok_status();
}

Status PluginConfig::read_block(std::string_view key,
                                const std::function<Status(PluginConfig&)>& read_members) {
  const auto value = take(key);
  if (value.is_null()) return core::ok_status();
  std::vector<Value> blocks{value};
  if (const auto* list = value.list()) blocks.assign(list->begin(), list->end());
  for (const auto& block : blocks) {
    const auto* members = block.map();
    if (members == nullptr) return core::invalid(where(key) + "must be a block");
    PluginConfig inner(name_, *members);
    inner.inside_ = inside_ + std::string(key) + ".";
    TRY(read_members(inner));
    TRY(inner.finish());
  }
  return core::ok_status();
}

Status PluginConfig::read_rest(TextMap& out) {
  for (const auto& [name, value] : members_)
    if (const auto status = core::hcl::assign(value, out[name]); !status.ok())
      return refuse(name, status.error().detail);
  members_.clear();
  return core::ok_status();
}

Status PluginConfig::finish() const {
  if (members_.empty()) return core::ok_status();
  const auto& unknown = members_.begin()->first;
  return core::invalid("plugin " + core::quoted(name_) + " has no option " + core::quoted(inside_ + unknown) +
                       " in this release" + suggestion(unknown, known_));
}

}  // namespace agent::config
