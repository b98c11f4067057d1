// SPDX-License-Identifier: MPL-2.0
// The commands of `nomad compose`, and the flags that they share.
#pragma once

#include "cli/call.h"
#include "cli/features/compose/project/project.h"

namespace cli::compose {

// The flags that say which project is meant. They may also stand before the command.
const std::vector<Flag>& project_flags();

struct ShortFlag {
  std::string_view command;  // empty: every command that does not define this letter itself
  char letter;
  std::string_view name;
};
const std::vector<ShortFlag>& short_flags();

// The options for reading the project, from project_flags() and the environment.
core::Result<core::compose::ReadOptions> read_options(const Call& call);
// A value of a flag, for ReadOptions::overrides.
core::compose::Node typed_value(core::compose::Node::Kind kind, std::string text = "");
void print_warnings(const Call& call, const std::vector<std::string>& warnings);

// Returns `own` plus those of project_flags() that it lacks.
std::vector<Flag> with_project_flags(std::vector<Flag> own);
Commands env_commands();
Commands further_commands();
Commands lifecycle_commands();
Command copy_command();
Command sync_command();
Command events_command();
Command stats_command();
Command top_command();

core::Result<int> config(Call& call);
core::Result<int> convert(Call& call);
core::Result<int> down(Call& call);
core::Result<int> exec(Call& call);
core::Result<int> list_images(Call& call);
core::Result<int> list_projects(Call& call);
core::Result<int> logs(Call& call);
core::Result<int> port(Call& call);
core::Result<int> ps(Call& call);
core::Result<int> restart(Call& call);
core::Result<int> run(Call& call);
core::Result<int> up(Call& call);

}  // namespace cli::compose
