// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to cli.
#include "cli/feature.h"
#include "cli/features/git/permission.h"

namespace cli {
namespace git {
Commands follow_commands();
Commands status_commands();
Commands run_commands();
Commands stage_commands();
}  // namespace git
namespace {

constexpr CommandList kGitCommands[] = {git::follow_commands, git::status_commands, git::run_commands,
                                        git::stage_commands};
constexpr HelpGroup kGitGroups[] = {{"git", "Deploys each push to a repository, with previews of branches"}};
constexpr MachinePermission kGitPermissions[] = {{"builds", git::allow_builds, git::allows_builds}};

}  // namespace

extern const Feature kGitFeature{
    .name = "git",
    .commands = kGitCommands,
    .help_groups = kGitGroups,
    .machine_permissions = kGitPermissions,
};

}  // namespace cli
