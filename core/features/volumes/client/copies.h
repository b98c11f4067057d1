// SPDX-License-Identifier: MPL-2.0
// The operations on this node's copy of a volume. Each function reads the copy's mark first, and is
// idempotent. Errc::conflict: the mark forbids the operation.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/features/volumes/client/trash.h"

namespace core::client::volumes {

struct Switched {
  std::string host_path, replaced;
};

// The context of Copies::offer().
struct Circumstances {
  const model::NodeOrders* orders = nullptr;  // null: no server has been heard yet
  const Made* offered = nullptr;              // it is offered already, so its plugin is not asked
  bool was_marked = false;                    // KnownVolume::marked
  bool in_use = false;
};

class Copies {
 public:
  Copies(Disk& disk, WallTime now) : disk_(disk), trash_(disk, now) {}

  // Makes the volume ready for tasks, if the copy is of its generation. A directory without a mark is
  // adopted. Errc::in_use: its data is to be replaced, and a task still has it.
  Result<Made> offer(const model::DynamicHostVolume& volume, const Circumstances& at);
  // Returns the copy's mark, or a `live` mark if it has none. The state is `gone` if the directory is
  // missing.
  Result<model::VolumeMark> found(const model::DynamicHostVolume& volume);
  // Succeeds if this node's copy is the current one, so that it may be backed up.
  Status confirm(const model::DynamicHostVolume& volume);
  // REQUIRES for these: the volume is neither offered nor in use.
  Status remove(const model::DynamicHostVolume& volume);
  // Discards a copy that no task has ever used, and whose move or restore has ended.
  Status abandon(const model::VolumeMark& copy);

  // ---- moves; `volume` is as the source has it ----

  // On the source, before the last pass. Returns the copy's path.
  Result<std::string> leave(const model::VolumeMove& move, const model::DynamicHostVolume& volume);
  // On the target: before the first pass, and after the last.
  Result<model::MovedVolume> prepare(const model::VolumeMove& move, const model::DynamicHostVolume& volume);
  Status seal(const model::VolumeMove& move, const model::DynamicHostVolume& volume);
  // Does nothing unless the copy still belongs to the move.
  Status discard(const model::VolumeMove& move, const model::DynamicHostVolume& volume);

  // ---- restores ----

  // Moves the present directory to the trash. `fill` renames the restored one to the path; for a dump an
  // empty one is made.
  Result<Switched> replace(const model::BackupOrder& order,
                           const std::function<Status(const std::string&)>& fill);
  // Restores in place, into a directory that cannot be renamed. If `exchange` returns Errc::rejected, it has
  // changed nothing.
  Result<Switched> rewrite(const model::BackupOrder& order,
                           const std::function<Result<Switched>()>& exchange);

 private:
  Result<std::optional<model::VolumeMark>> mark_of(const model::DynamicHostVolume& volume);
  Status adopt(const model::DynamicHostVolume& volume, const Circumstances& at);
  Status undelete(const model::VolumeMark& wanted, const std::string& entry, bool in_use);

  Disk& disk_;
  Trash trash_;
};

}  // namespace core::client::volumes
