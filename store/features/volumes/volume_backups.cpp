// SPDX-License-Identifier: MPL-2.0
// Backups and restores of host volumes. The leader has decided the step; what depends on the order of the log
// is checked here.
#include "core/features/volumes/model/copies.h"
#include "core/model/stored_record.h"
#include "store/features/volumes/apply.h"

namespace store::state {
namespace {

// Refuses to adopt a forgotten volume if its job has just created an empty replacement, since the job would
// keep using the empty one.
Status check_adopted_volume(const model::DynamicHostVolume& volume, const Draft& draft) {
  const auto job = draft.job({volume.ns, volume.created_by});
  const auto is_stand_in = [&](const model::Record& record) {
    const auto other = model::volume_or_failed<model::DynamicHostVolume>(record);
    return other.ns == volume.ns && other.name == volume.name && other.created_by == volume.created_by;
  };
  if (job && !job->any_group_everywhere() && draft.any_record(model::RecordKind::host_volume, is_stand_in))
    return core::Error{core::Errc::conflict,
                       "its job has another volume " + core::quoted(volume.name) + ": delete that first"};
  return check_volume_name_is_free(volume, draft);
}

// Withdraws the volume from its old node, and marks that node's NodeCopies as outdated. That change makes the
// node fetch new orders, even if it did not offer the volume.
void take_volume_from_node(const model::DynamicHostVolume& volume, Draft& draft) {
  withdraw_host_volume(volume, draft);
  const auto record = draft.record(model::NodeCopies::kPlace.key(volume.node.text));
  const auto* stored = record ? model::contents_of<model::NodeCopies>(*record) : nullptr;
  if (stored == nullptr) return;
  auto report = *stored;
  report.digest = "outdated@" + to_string(record->modify_index);
  draft.put(model::to_record(report));
}

Status check_backup_step(const model::VolumeBackupsChanged& event, const model::RecordPtr& backups,
                         const model::RecordPtr& volume, const Draft& draft) {
  const auto index_of = [](const model::RecordPtr& record) {
    return record ? record->modify_index : Index{};
  };
  if (index_of(backups) != event.backups_index || index_of(volume) != event.volume_index)
    return core::Error{core::Errc::conflict, "volume " + event.id + " was changed meanwhile"};
  if (!volume) return event.volume ? check_adopted_volume(*event.volume, draft) : core::ok_status();
  const auto stored = model::volume_or_failed<model::DynamicHostVolume>(*volume);
  bool used = false;
  if (event.unused)
    draft.each_alloc_on(stored.node, [&](const model::Allocation& alloc) {
      used = used || (alloc.ns == stored.ns && model::host_volume_request(alloc, stored.name) != nullptr);
    });
  if (used) return core::Error{core::Errc::conflict, "an allocation still uses volume " + event.id};
  if (event.volume && event.volume->node != stored.node)
    return check_volume_name_is_free(*event.volume, draft);
  return core::ok_status();
}

}  // namespace

Status apply(model::VolumeBackupsChanged event, Draft& draft, Applied& applied) {
  const auto backups = draft.record(model::volume_backups_key(event.ns, event.id));
  const auto volume = draft.record(model::dynamic_host_volume_key(event.ns, event.id));
  TRY(check_backup_step(event, backups, volume, draft));
  if (event.volume && volume) {
    const auto stored = model::volume_or_failed<model::DynamicHostVolume>(*volume);
    if (event.volume->node != stored.node) take_volume_from_node(stored, draft);
    event.volume->modify_time = draft.time();
    draft.put(model::to_record(*event.volume));
  } else if (event.volume) {
    put_host_volume(std::move(*event.volume), draft);
  }
  if (event.backups)
    draft.put(model::to_record(*event.backups));
  else if (backups)
    draft.remove(backups);
  std::map<core::AllocId, model::DesiredTransition> marks;
  for (const auto& id : event.stop) marks[id].migrate = true;
  set_transitions(marks, draft);
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

}  // namespace store::state
