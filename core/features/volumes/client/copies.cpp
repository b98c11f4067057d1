// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/copies.h"

#include <algorithm>

namespace core::client::volumes {

namespace {

using model::DynamicHostVolume;
using model::MarkState;
using model::TrashReason;
using model::VolumeMark;

Error forbidden(std::string why) { return {Errc::conflict, std::move(why)}; }

// Builds a mark for the volume. Fields that change independently of the data are reset, so that they cause no
// rewrite of the mark.
VolumeMark mark_for(DynamicHostVolume volume, MarkState state, Index epoch, std::string procedure = {}) {
  volume.state = model::DynamicHostVolumeState::ready;
  volume.hold = model::VolumeHold::none;
  volume.move = volume.failure = "";
  volume.before = {};
  volume.origin.reset();
  volume.modify_time = {};
  return {.volume = std::move(volume), .state = state, .epoch = epoch, .procedure = std::move(procedure)};
}

Error other_generation() { return forbidden("its copy is of another generation than the servers mean"); }

// Checks that the marked copy is the volume's current data. A `leaving` copy is ordered again if the servers
// have undone the move, and then it is current. It is also ordered again if they were restored and have
// forgotten the move, and then the target may have newer data.
Status check_current(const VolumeMark& mark, const DynamicHostVolume& volume,
                     const model::NodeOrders* orders) {
  if (mark.is_tombstone()) return forbidden("its data has left this node, or was deleted");
  if (mark.generation().id != volume.generation.id) return other_generation();
  if (mark.state == MarkState::partial || mark.state == MarkState::torn)
    return forbidden("its copy may be incomplete");
  if (mark.dropped && (orders == nullptr || mark.epoch != orders->epoch))
    return forbidden("it had been replaced or deleted before the servers were restored");
  // Release 0.4 left its move note behind after undoing a move. Such a note has no target.
  if (mark.state == MarkState::leaving && mark.target.empty() && mark.procedure != volume.move)
    return ok_status();
  if (mark.state == MarkState::live) return ok_status();
  if (orders == nullptr) return forbidden("a move or a restore of it is under way");
  if (mark.state == MarkState::leaving && (mark.epoch != orders->epoch || mark.procedure == volume.move))
    return forbidden("it was being moved to node " + mark.target.text.substr(0, 8) +
                     ", which may have newer data");
  return ok_status();
}

// True if an empty directory has taken the place of the volume's, as when its disk is not mounted. If the
// folder of the marks has a new identity too, an operator has copied all volumes to another disk, which is
// fine.
bool is_stand_in(const Directory& directory, const std::optional<VolumeMark>& mark, bool was_marked) {
  if (!directory.exists || !directory.empty) return false;
  return mark ? !mark->directory_id.empty() && mark->directory_id != directory.id &&
                    mark->folder_id == directory.folder_id
              : was_marked;
}

Error not_for_copy(const DynamicHostVolume& volume, const std::string& path) {
  return forbidden("the target already has data of volume " + quoted(volume.name) + " in " + path +
                   ", which is not overwritten; remove it, or choose another node");
}

}  // namespace

// A tombstone is written last, so data beside it was put there by an operator.
Result<std::optional<VolumeMark>> Copies::mark_of(const DynamicHostVolume& volume) {
  TRY(auto mark, disk_.mark(volume.id));
  if (mark && mark->volume.name.empty()) {
    const auto path = std::exchange(mark->volume, volume).host_path;
    if (!path.empty()) mark->volume.host_path = path;
  }
  if (mark && mark->is_tombstone() && volume.is_mkdir()) {
    TRY(const auto directory, disk_.look(volume));
    if (!directory.empty) mark.reset();
  }
  return mark;
}

Result<VolumeMark> Copies::found(const DynamicHostVolume& volume) {
  TRY(const auto stored, mark_of(volume));
  auto mark = stored.value_or(mark_for(volume, MarkState::live, {}));
  if (!mark.has_writes() || !mark.volume.is_mkdir()) return mark;
  TRY(const auto directory, disk_.look(mark.volume));
  if (!directory.exists) mark.state = MarkState::gone;
  return mark;
}

Status Copies::undelete(const VolumeMark& wanted, const std::string& id, bool in_use) {
  const auto& volume = wanted.volume;
  TRY(const auto entries, disk_.trash());
  const auto entry = std::ranges::find(entries, id, &model::TrashEntry::id);
  if (entry == entries.end() || entry->volume.ns != volume.ns || !entry->error.empty())
    return forbidden("the trash no longer has the entry " + id.substr(0, 8));
  TRY(const auto present, mark_of(volume));
  if (present && present->volume.ns != volume.ns) return forbidden("its ID is that of another volume");
  TRY(const auto directory, disk_.look(volume));
  if (directory.exists) {
    if (present && present->has_writes() && !present->is_superseded_by(volume.generation))
      return other_generation();
    if (in_use) return Error{Errc::in_use, "an allocation still uses the volume"};
    TRY(trash_.put(present.value_or(wanted), TrashReason::replaced));
  }
  TRY(disk_.put_mark(wanted));
  return disk_.take_from_trash(id, volume);
}

Status Copies::adopt(const DynamicHostVolume& volume, const Circumstances& at) {
  TRY(const auto marked, mark_of(volume));
  TRY(const auto present, found(volume));
  if (marked && present.has_writes() && present.generation().id == volume.generation.id) return ok_status();
  const auto wanted = mark_for(volume, MarkState::live, at.orders->epoch);
  if (!volume.origin->trash.empty()) return undelete(wanted, volume.origin->trash, at.in_use);
  if (!present.has_writes()) return forbidden("its data is no longer on this node");
  if (marked && present.generation().id != volume.origin->generation) return other_generation();
  return disk_.put_mark(wanted);
}

Result<Made> Copies::offer(const DynamicHostVolume& volume, const Circumstances& at) {
  if (volume.origin && at.orders != nullptr) TRY(adopt(volume, at));
  TRY(const auto mark, mark_of(volume));
  if (mark) TRY(check_current(*mark, volume, at.orders));
  if (volume.is_mkdir()) {
    TRY(const auto directory, disk_.look(volume));
    if (!directory.exists && (mark || at.was_marked || !volume.host_path.empty()))
      return forbidden("the directory " + directory.path + " is gone; its disk may not be mounted");
    if (!directory.fault.empty()) return forbidden("the directory " + directory.path + " " + directory.fault);
    if (is_stand_in(directory, mark, at.was_marked))
      return forbidden("the directory " + directory.path + " is empty, and is not the one that had its data");
  }
  TRY(auto made, at.offered != nullptr ? Result<Made>(*at.offered) : disk_.make(volume));
  if (at.orders == nullptr) return made;

  auto next = mark_for(volume, MarkState::live, at.orders->epoch);
  next.volume.host_path = made.path;
  next.cluster = at.orders->cluster;
  next.unfilled = std::ranges::count(at.orders->unfilled, volume.id) > 0;
  if (volume.is_mkdir()) {
    TRY(const auto directory, disk_.look(volume));
    next.directory_id = directory.id;
    next.folder_id = directory.folder_id;
  }
  if (mark && at.was_marked && to_json(*mark) == to_json(next)) return made;
  // A failure to write the mark is fatal only if it changes the state or epoch of an existing mark. So a
  // volume of release 0.4, which has no mark, stays available on a full disk.
  const auto marked = disk_.put_mark(next);
  if (mark && (mark->state != next.state || mark->epoch != next.epoch)) TRY(Status(marked));
  const auto remembered = disk_.remember({next.volume, mark || marked.ok()});
  if (volume.state == model::DynamicHostVolumeState::pending) TRY(Status(remembered));
  return made;
}

Status Copies::confirm(const DynamicHostVolume& volume) {
  const auto known = disk_.known();
  const Made made{volume.host_path};
  const auto is_it = [&](const KnownVolume& one) { return one.id == volume.id && one.marked; };
  const auto offered = offer(volume, {.offered = &made, .was_marked = std::ranges::any_of(known, is_it)});
  return offered.ok() ? ok_status() : within("the volume is not available on its node", offered.error());
}

Status Copies::remove(const DynamicHostVolume& volume) {
  TRY(auto copy, found(volume));
  if (copy.is_tombstone()) return ok_status();
  if (copy.generation().id != volume.generation.id) return other_generation();
  copy.volume.purge = volume.purge;
  copy.volume.backup = volume.backup;
  if (volume.purge) return trash_.erase(copy);
  const auto trashed = trash_.put(copy, TrashReason::deleted);
  if (trashed.ok() || trashed.error().code != Errc::no_space) return trashed;
  return Error{trashed.error().code,
               "it cannot go to the trash, but -purge deletes it at once: " + trashed.error().detail};
}

// A complete copy of a plugin other than "mkdir" is not deleted: a restore may have rewritten the only
// directory that the plugin has for the volume.
Status Copies::abandon(const VolumeMark& copy) {
  ASSERT(!copy.was_live());
  if (copy.state == MarkState::partial) return trash_.erase(copy);
  return trash_.put(copy, copy.volume.is_mkdir() ? TrashReason::abandoned : TrashReason::replaced);
}

Result<std::string> Copies::leave(const model::VolumeMove& move, const DynamicHostVolume& volume) {
  TRY(auto copy, found(volume));
  if (copy.state == MarkState::leaving && copy.procedure == move.id) return copy.volume.host_path;
  TRY(confirm(volume));
  copy.state = MarkState::leaving;
  copy.procedure = move.id;
  copy.target = move.target;
  copy.epoch = move.epoch.value_or(copy.epoch);
  TRY(disk_.put_mark(copy));
  return copy.volume.host_path;
}

// The directory must be new or empty. Else it is from an earlier time, or is storage that both nodes share.
Result<model::MovedVolume> Copies::prepare(const model::VolumeMove& move, const DynamicHostVolume& source) {
  const auto volume = model::volume_on_target(move, source);
  TRY(const auto mark, mark_of(volume));
  const bool begun = mark && mark->procedure == move.id && !mark->was_live();
  auto next = mark_for(volume, MarkState::partial, move.epoch.value_or(Index{}), move.id);
  if (!begun && volume.is_mkdir()) {
    TRY(const auto directory, disk_.look(volume));
    if (directory.exists) return not_for_copy(volume, directory.path);
    TRY(disk_.put_mark(next));
  }
  TRY(const auto made, disk_.make(volume));
  if (!begun) {
    next.volume.host_path = made.path;
    TRY(const auto directory, disk_.look(next.volume));
    if (!directory.empty) return not_for_copy(volume, made.path);
    TRY(disk_.put_mark(next));
  }
  return model::MovedVolume{volume.id, made.path, made.capacity};
}

Status Copies::seal(const model::VolumeMove& move, const DynamicHostVolume& volume) {
  TRY(auto mark, mark_of(model::volume_on_target(move, volume)));
  if (!mark || mark->procedure != move.id || mark->was_live())
    return forbidden("the copy of volume " + quoted(volume.name) + " no longer belongs to the move");
  mark->state = MarkState::verified;
  return disk_.put_mark(*mark);
}

Status Copies::discard(const model::VolumeMove& move, const DynamicHostVolume& volume) {
  ASSERT(!move.before_switch());
  TRY(const auto mark, mark_of(move.failed() ? model::volume_on_target(move, volume) : volume));
  if (!mark || mark->procedure != move.id) return ok_status();
  if (!move.failed())
    return mark->state == MarkState::leaving ? trash_.put(*mark, TrashReason::moved) : ok_status();
  if (mark->state == MarkState::verified) return trash_.put(*mark, TrashReason::abandoned);
  return mark->state == MarkState::partial ? trash_.erase(*mark) : ok_status();
}

Result<Switched> Copies::replace(const model::BackupOrder& order,
                                 const std::function<Status(const std::string&)>& fill) {
  const auto& run = order.run;
  const auto volume = model::restored_volume(order.volume, run);
  ASSERT(volume.is_mkdir());
  auto next = mark_for(volume, MarkState::partial, run.epoch, run.id);
  next.unfilled = run.backup.kind == model::BackupKind::dump;
  auto earlier = volume;
  earlier.generation = order.volume.generation;
  TRY(const auto present, found(earlier));
  if (present.procedure != run.id) {
    TRY(trash_.put(present, TrashReason::replaced, run.id));
    TRY(disk_.put_mark(next));
  }
  TRY(const auto directory, disk_.look(volume));
  if (!directory.exists && !next.unfilled) TRY(fill(directory.path));
  TRY(const auto made, disk_.make(volume));
  next.volume.host_path = made.path;
  next.state = MarkState::verified;
  TRY(disk_.put_mark(next));
  TRY(const auto entries, disk_.trash());
  const auto entry = std::ranges::find(entries, Trash::entry_id(volume, run.id), &model::TrashEntry::id);
  return Switched{made.path, entry == entries.end() || entry->expires.at.set() ? "" : entry->path};
}

Result<Switched> Copies::rewrite(const model::BackupOrder& order,
                                 const std::function<Result<Switched>()>& exchange) {
  const auto& run = order.run;
  TRY(const auto before, found(order.volume));
  auto torn = before;
  torn.state = MarkState::torn;
  if (before.procedure != run.id) TRY(disk_.put_mark(torn));
  auto done = exchange();
  if (done.ok())
    TRY(disk_.put_mark(
        mark_for(model::restored_volume(order.volume, run), MarkState::verified, run.epoch, run.id)));
  else if (done.error().code == Errc::rejected)
    TRY(disk_.put_mark(before));
  return done;
}

}  // namespace core::client::volumes
