// SPDX-License-Identifier: MPL-2.0
// A task's environment, and ${...}: NOMAD_* variables in the spellings of every release, node
// attributes and meta, the host's own environment, the task's env block, in rising precedence.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/alloc/alloc.h"
#include "core/model/node/node.h"

namespace core::client {

struct EnvSource {                 // all of it borrowed for the call
  const model::Allocation& alloc;  // with its job
  const model::Task& task;
  const model::Node& node;
  std::string_view region;
  // As the task sees them: inside its root, if it has one of its own.
  std::string_view alloc_dir, task_dir, secrets_dir;
  // The agent's environment, for tasks that run the host's programs; null for others.
  const std::map<std::string, std::string>* host_env = nullptr;
  std::string_view group_ip = {}, group_interface = {};  // if the group has a network of its own
};

// set() with "$secret.db.password" gives ${secret.db.password} a value, and the process no variable.
inline constexpr std::string_view kSecretPrefix = "$secret.";

class TaskEnv {
 public:
  // REQUIRES: source.alloc.job has the allocation's group.
  explicit TaskEnv(const EnvSource& source);

  // What the process gets.
  const std::map<std::string, std::string>& variables() const { return variables_; }
  // The other values for ${...}: node.*, attr.* and meta.*.
  const std::map<std::string, std::string>& node_facts() const { return node_; }
  // Sets a variable that depends on the driver or on secrets. Call this before replace().
  // A token also replaces its ${...} in the task's env block.
  void set(const std::string& name, std::string value);
  // Sets a variable unless the job or a template has set it.
  void set_default(const std::string& name, std::string value);
  // Adds a value for ${...} that the process does not get as a variable.
  void know(const std::string& name, std::string value) { node_[name] = std::move(value); }
  // "${NAME}", "${env["NAME"]}", "${attr.x}", "${meta.x}", "${node.datacenter}" ... replaced; what is
  // unknown stays as it is written.
  std::string replace(std::string_view text) const;
  // The same in every string inside a JSON value.
  json::Raw replace(const json::Raw& value) const;
  // Replaces each word that is a ${secret.NAME.ITEM} and nothing else. Errc::not_found: the task lacks one.
  Result<std::vector<std::string>> with_secrets(std::vector<std::string> words) const;
  // "$NAME" and "${NAME}" from the variables alone, as the first releases did with arguments.
  std::string replace_shell_style(std::string_view text) const;

 private:
  const std::string* find(std::string_view name) const;

  std::map<std::string, std::string> variables_;
  std::map<std::string, std::string> awaiting_tokens_;  // values of the env block that name a token
  std::set<std::string> inherited_;                     // variables that still have the agent's value
  std::map<std::string, std::string> node_;             // node.*, attr.*, meta.*
};

// VAULT_TOKEN, VAULT_NAMESPACE, NOMAD_TOKEN, NOMAD_TOKEN_<identity> and secrets: known only when the task
// starts.
bool is_token_variable(std::string_view name);

}  // namespace core::client
