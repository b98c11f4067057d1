// SPDX-License-Identifier: MPL-2.0
// The status of backups, the recovery kit, and the roll call after a restore.
#include "core/model/settings/restore_roll.h"
#include "core/model/stored_record.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

void put_document(const model::RecordKey& key, std::string json, Draft& draft) {
  draft.put(model::Record{
      .kind = key.kind, .name = key.name, .doc = {std::move(json)}, .create_index = {}, .modify_index = {}});
}

template <class Edit>
void edit_roll(Draft& draft, Edit edit) {
  const auto record = draft.record(model::kRestoreRollRecord);
  if (!record) return;
  auto roll = model::decode_record<model::RestoreRoll>(*record);
  if (!roll.ok()) return;
  edit(*roll);
  roll->over() ? draft.remove(record) : draft.put(roll->record());
}

}  // namespace

void add_to_roll(const model::Node& node, Draft& draft) {
  edit_roll(draft, [&](model::RestoreRoll& roll) { roll.awaited[node.id] = node.name; });
}

void remove_from_roll(const std::vector<core::NodeId>& nodes, Draft& draft) {
  edit_roll(draft, [&](model::RestoreRoll& roll) {
    for (const auto& id : nodes) roll.awaited.erase(id);
  });
}

Status apply(model::RestoreRollCalled event, Draft& draft, Applied&) {
  const auto record = draft.record(model::kRestoreRollRecord);
  if (!record || record->create_index != event.epoch) return core::ok_status();
  edit_roll(draft, [&](model::RestoreRoll& roll) {
    for (const auto& id : event.released) roll.awaited.erase(id);
    if (event.gathered) roll.gathering = false;
  });
  return core::ok_status();
}

Status apply(model::BackupNoted event, Draft& draft, Applied&) {
  model::BackupStatus before;
  if (const auto record = draft.record(model::kBackupRecord))
    if (auto stored = model::decode_record<model::BackupStatus>(*record); stored.ok()) before = *stored;
  put_document(model::kBackupRecord, core::to_json(before.after(event.attempt)), draft);
  return core::ok_status();
}

Status apply(model::RecoveryKitSealed event, Draft& draft, Applied&) {
  const auto stored = draft.record(model::kRecoveryRecord);
  if (event.renews != core::Index{} && (!stored || stored->modify_index != event.renews))
    return core::Error{core::Errc::conflict, "the recovery kit was changed meanwhile"};
  put_document(model::kRecoveryRecord, core::to_json(event.kit), draft);
  return core::ok_status();
}

}  // namespace store::state
