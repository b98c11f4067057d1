// SPDX-License-Identifier: MPL-2.0
// Reads the members of a plugin's `config`. Members that were not read are refused by name.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.h"
#include "core/hcl/reader.h"

namespace agent::config {

// "; did you mean "x"?" if one of the names is similar.
std::string suggestion(std::string_view word, const std::vector<std::string_view>& names);

class PluginConfig {
 public:
  explicit PluginConfig(const Plugin& plugin);

  // If the member is missing, `out` stays as it is.
  template <class T>
  core::Status read(std::string_view key, T& out) {
    const auto value = take(key);
    if (value.is_null()) return core::ok_status();
    T read{};
    if (const auto status = core::hcl::assign(value, read); !status.ok())
      return core::invalid(where(key) + status.error().detail);
    out = std::move(read);
    return core::ok_status();
  }
  // "private" or "host"
  core::Status read_mode(std::string_view key, bool& is_private);
  // Calls `read_members` for each block of that name. Members that it does not read are refused.
  core::Status read_block(std::string_view key,
                          const std::function<core::Status(PluginConfig&)>& read_members);
  bool has(std::string_view key) const { return members_.find(key) != members_.end(); }
  // All members that were not read yet, as texts.
  core::Status read_rest(TextMap& out);
  core::Status refuse(std::string_view key, std::string_view why) const {
    return core::invalid(where(key) + std::string(why));
  }
  core::Status finish() const;

 private:
  PluginConfig(std::string name, core::hcl::Value::Map members)
      : name_(std::move(name)), members_(std::move(members)) {}
  core::hcl::Value take(std::string_view key);
  std::string where(std::string_view key) const {
    return "plugin " + core::quoted(name_) + ": " + inside_ + std::string(key) + ": ";
  }

  std::string name_, inside_;  // inside_: the enclosing blocks, as "gc."
  core::hcl::Value::Map members_;
  std::vector<std::string_view> known_;
};

}  // namespace agent::config
