// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to cli.
#include "cli/feature.h"
#include "cli/features/volumes/move.h"
#include "cli/features/volumes/restore.h"
#include "cli/features/volumes/summary.h"

namespace cli {

Commands volume_copies_commands();
Commands volume_move_commands();
Commands volume_transfer_commands();
Commands volume_trash_commands();
Commands volume_failover_commands();
Commands volume_backup_commands();

namespace {

constexpr CommandList kVolumesCommands[] = {volume_move_commands,   volume_transfer_commands,
                                            volume_trash_commands,  volume_failover_commands,
                                            volume_backup_commands, volume_copies_commands};

DrainFollower follow_moves(const std::string& node) {
  return [moves = MovesOffNode(node)](const Call& call) mutable {
    moves.show(call);
    return moves.any();
  };
}

}  // namespace

extern const Feature kVolumesFeature{
    .name = "volumes",
    .commands = kVolumesCommands,
    .describe_volumes = describe_copies,
    .after_volume_deletion = say_trash_advice,
    .prepare_data = prepare_data_of_version,
    .follow_drain = follow_moves,
};

}  // namespace cli
