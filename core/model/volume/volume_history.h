// SPDX-License-Identifier: MPL-2.0
// The host volumes of one name in which a job has data. Several nodes can have a volume of that name, and the
// job must not start on an empty one of these twins. The history outlives the job's purge.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

struct VolumeHistory {
  static constexpr RecordPlace kPlace{RecordKind::volume_history};
  std::string ns;
  JobId job;  // of a periodic or dispatched job: its parent
  std::string name;
  std::vector<std::string> volumes;                // ids; some may have been deleted
  std::map<std::string, std::uint64_t> instances;  // by group: how many of them have had one
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VolumeHistory::ns);
    visit("JobID", &VolumeHistory::job);
    visit("Name", &VolumeHistory::name);
    visit("Volumes", &VolumeHistory::volumes);
    visit("Instances", &VolumeHistory::instances);
  }
  bool has(std::string_view volume_id) const;
  void add(const Allocation& alloc, const std::string& volume_id);
};

JobId history_owner(const Job& job);
RecordKey volume_history_key(std::string_view ns, const JobId& owner, std::string_view name);
Record to_record(const VolumeHistory& history);

// Unset if the record cannot be read.
std::optional<VolumeHistory> stored_history(const Record& record);

// The stored history. Before kLevel4 none is stored, so it is derived from the allocations that are left.
// `State` is a StateView, or the state machine's draft.
template <class State>
VolumeHistory volume_history(const State& state, const Job& job, const std::string& name) {
  VolumeHistory out{job.ns, history_owner(job), name, {}, {}};
  if (const auto record = state.record(volume_history_key(out.ns, out.job, name)))
    if (auto stored = stored_history(*record)) return std::move(*stored);
  for (const auto& alloc : state.allocs_of(key(job))) {
    const auto node = host_volume_request(*alloc, name) != nullptr ? state.node(alloc->node_id) : nullptr;
    if (!node || !node->host_volumes.contains(name)) continue;
    const auto& id = node->host_volumes.at(name).id;
    const auto volume = state.record(dynamic_host_volume_key(job.ns, id));
    if (volume && volume->create_index < alloc->create_index) out.add(*alloc, id);
  }
  return out;
}

}  // namespace core::model
