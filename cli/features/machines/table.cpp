// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to cli.
#include "cli/feature.h"
#include "cli/features/machines/old_root_keys.h"

namespace cli {

Commands cluster_init_commands();
Commands cluster_join_commands();
Commands cluster_member_commands();
Commands cluster_remove_commands();
Commands cluster_leave_commands();
Commands cluster_rotate_commands();

namespace {

constexpr CommandList kMachinesCommands[] = {cluster_init_commands,   cluster_join_commands,
                                             cluster_member_commands, cluster_remove_commands,
                                             cluster_leave_commands,  cluster_rotate_commands};

}  // namespace

extern const Feature kMachinesFeature{
    .name = "machines",
    .commands = kMachinesCommands,
    .before_restore = enroll::warn_of_old_root_keys,
};

}  // namespace cli
