// SPDX-License-Identifier: MPL-2.0
// What the feature `images` adds to cli.
#include "cli/feature.h"

namespace cli {

Commands image_commands();
Commands registry_commands();

namespace {

constexpr CommandList kImagesCommands[] = {image_commands, registry_commands};
constexpr HelpGroup kImagesGroups[] = {{"image", "Pushes container images to the cluster"},
                                       {"registry", "Stores logins for container registries"}};

}  // namespace

extern const Feature kImagesFeature{
    .name = "images",
    .commands = kImagesCommands,
    .help_groups = kImagesGroups,
};

}  // namespace cli
