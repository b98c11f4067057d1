// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/volume_history.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::model {

bool VolumeHistory::has(std::string_view volume_id) const {
  return std::find(volumes.begin(), volumes.end(), volume_id) != volumes.end();
}

void VolumeHistory::add(const Allocation& alloc, const std::string& volume_id) {
  if (!has(volume_id)) volumes.push_back(volume_id);
  auto& count = instances[alloc.task_group];
  count = std::max(count, name_index(alloc.name).value_or(0) + 1);
}

JobId history_owner(const Job& job) { return job.parent_id.empty() ? job.id : JobId{job.parent_id}; }

// Only the job's id can contain a slash.
RecordKey volume_history_key(std::string_view ns, const JobId& owner, std::string_view name) {
  return {RecordKind::volume_history, std::string(ns) + "/" + std::string(name) + "/" + owner.text};
}

Record to_record(const VolumeHistory& history) {
  return {.kind = RecordKind::volume_history,
          .name = volume_history_key(history.ns, history.job, history.name).name,
          .doc = {to_json(history)},
          .create_index = {},
          .modify_index = {}};
}

std::optional<VolumeHistory> stored_history(const Record& record) {
  auto history = decode_record<VolumeHistory>(record);
  return history.ok() ? std::optional(std::move(*history)) : std::nullopt;
}

}  // namespace core::model
