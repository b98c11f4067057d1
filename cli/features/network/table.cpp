// SPDX-License-Identifier: MPL-2.0
// What the feature `network` adds to cli.
#include "cli/feature.h"

namespace cli {

Commands network_commands();

namespace {

constexpr CommandList kNetworkCommands[] = {network_commands};
constexpr HelpGroup kNetworkGroups[] = {
    {"network", "Switches the private network between tasks, and shows its nodes"}};

}  // namespace

extern const Feature kNetworkFeature{
    .name = "network",
    .commands = kNetworkCommands,
    .help_groups = kNetworkGroups,
};

}  // namespace cli
