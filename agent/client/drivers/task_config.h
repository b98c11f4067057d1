// SPDX-License-Identifier: MPL-2.0
// Reads a task's driver configuration from JSON and replaces ${...}. Numbers and booleans may be given as
// text, and text as a number, because job files of all Nomad versions are accepted.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/env/env.h"

namespace agent::client {

class TaskConfig {
 public:
  // Both must outlive the object.
  TaskConfig(const core::model::Task& task, const core::client::TaskEnv& env) : task_(task), env_(env) {}

  // Returns an error that names the first option not in `known`.
  core::Status only(const std::vector<std::string_view>& known) const;
  bool has(const std::string& key) const { return find(key) != nullptr; }
  core::Result<std::string> text(const std::string& key, std::string_view fallback = "") const;
  core::Result<bool> boolean(const std::string& key, bool fallback) const;
  core::Result<std::int64_t> number(const std::string& key, std::int64_t fallback) const;
  core::Result<core::Duration> duration(const std::string& key, core::Duration fallback) const;
  // A list, or one line that is split like in a shell; variables like $NAME are replaced after the split.
  core::Result<std::vector<std::string>> words(const std::string& key) const;

 private:
  const core::json::Raw* find(const std::string& key) const;

  const core::model::Task& task_;
  const core::client::TaskEnv& env_;
};

}  // namespace agent::client
