// SPDX-License-Identifier: MPL-2.0
// What the feature `maintenance` adds to cli.
#include "cli/feature.h"
#include "cli/features/maintenance/permission.h"

namespace cli {
namespace maintenance {
Commands maintenance_commands();
}
namespace {

constexpr CommandList kMaintenanceCommands[] = {maintenance::maintenance_commands};
constexpr MachinePermission kMaintenancePermissions[] = {
    {"maintenance", maintenance::change_permission, maintenance::has_permission}};

}  // namespace

extern const Feature kMaintenanceFeature{
    .name = "maintenance",
    .commands = kMaintenanceCommands,
    .machine_permissions = kMaintenancePermissions,
};

}  // namespace cli
