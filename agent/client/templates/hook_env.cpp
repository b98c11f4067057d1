// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/hook_env.h"

#include <algorithm>

#include "agent/client/posix.h"
#include "agent/client/templates/env_file.h"
#include "agent/client/templates/place.h"

namespace agent::client {
namespace {

constexpr const char* kTokenEnvFile = "token_env";

bool may_render_tokens(const core::model::Task& task) {
  const auto names_token = [](const std::string& text) {
    return text.find("_TOKEN") != text.npos || text.find("${secret.") != text.npos;
  };
  const bool in_env =
      std::ranges::any_of(task.env, [&](const auto& item) { return names_token(item.second); });
  return std::ranges::any_of(task.templates, [&](const core::model::Template& file) {
    return in_env || !file.source.empty() || names_token(file.data);
  });
}

core::Result<HookEnv> read_env_template(const std::string& destination, const TaskDirs& dirs) {
  TRY(const auto place, place_of(destination, dirs));
  TRY(const auto text, read_from(place));
  return parse_env_file(text);
}

}  // namespace

core::Status save_token_env(const core::model::Task& task, const TaskDirs& dirs, const HookEnv& env) {
  auto tokens = env;
  std::erase_if(tokens, [](const auto& item) { return !core::client::is_token_variable(item.first); });
  if (tokens.empty() || !may_render_tokens(task)) return core::ok_status();
  TRY(posix::make_directories(dirs.control, 0700));
  return posix::replace_file(dirs.control, kTokenEnvFile, core::to_compact_json(tokens), false);
}

HookEnv load_hook_env(const TaskSpec& spec) {
  HookEnv env;
  if (spec.task->templates.empty()) return env;
  if (const auto text = posix::read_file(spec.dirs.control + "/" + kTokenEnvFile); text.ok())
    if (auto tokens = core::from_json<HookEnv>(*text); tokens.ok()) env = std::move(*tokens);
  for (const auto& file : spec.task->templates) {
    if (!file.env) continue;
    if (const auto read = read_env_template(spec.env.replace(file.destination), spec.dirs); read.ok())
      for (const auto& [name, value] : *read) env[name] = value;
  }
  return env;
}

}  // namespace agent::client
