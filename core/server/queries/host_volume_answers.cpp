// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/view_answers.h"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "core/base/json_members.h"
#include "core/filter/filter.h"
#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

using model::DynamicHostVolume;
using model::DynamicHostVolumeState;

// The API has no words for what is stored as "deleting" and "failed", nor for a volume that its node does not
// offer: the node is away, or could not make the volume again when it started.
std::string_view shown_state(const DynamicHostVolume& volume, const model::StateView& view) {
  if (volume.state == DynamicHostVolumeState::pending) return "pending";
  const auto node = view.node(volume.node);
  const bool there = node && !node->away() && node->host_volumes.contains(volume.name);
  return there && volume.state == DynamicHostVolumeState::ready ? "ready" : "unavailable";
}

std::vector<model::AllocPtr> mounting_allocs(const DynamicHostVolume& volume, const model::StateView& view) {
  auto all = view.pick_on(volume.node, model::holds_room);
  std::erase_if(all, [&](const model::AllocPtr& alloc) {
    return alloc->ns != volume.ns || model::host_volume_request(*alloc, volume.name) == nullptr;
  });
  return all;
}

void add_users(JsonMembers& out, const DynamicHostVolume& volume, const model::StateView& view) {
  std::set<std::string> jobs;
  for (const auto& alloc : mounting_allocs(volume, view)) jobs.insert(alloc->job_id.text);
  if (!jobs.empty()) out.add("UsedByJobs", std::vector(jobs.begin(), jobs.end()));
}

void add_stub(JsonMembers& out, const DynamicHostVolume& volume, const model::Record& record,
              const model::StateView& view) {
  out.add("ID", volume.id)
      .add("Name", volume.name)
      .add("Namespace", volume.ns)
      .add("PluginID", volume.plugin_id)
      .add("NodePool", volume.node_pool)
      .add("NodeID", volume.node)
      .add("CapacityBytes", volume.capacity)
      .add("State", std::string(shown_state(volume, view)))
      .add("CreateIndex", record.create_index)
      .add("CreateTime", volume.create_time)
      .add("ModifyIndex", record.modify_index)
      .add("ModifyTime", volume.modify_time);
  if (!volume.created_by.empty()) out.add("CreatedByJob", volume.created_by);
  if (volume.backup) out.add("HasBackups", true);
  add_users(out, volume, view);
  call_hooks(&Feature::server, &FeatureTable::describe_volume, out, volume, view);
  if (!volume.move.empty()) out.add("MoveID", volume.move);
}

void write_users(json::Writer& w, const DynamicHostVolume& volume, const model::StateView& view) {
  w.begin_array();
  for (const auto& alloc : mounting_allocs(volume, view))
    w.raw(model::alloc_stub_to_api(*alloc, alloc->job->type));
  w.end_array();
}

QueryAnswer host_volume_answer(std::string json, const model::StateView& view) {
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(std::move(json));
  out.index = std::max(view.records_index(), Index{1});
  return out;
}

// Calls `write` for the records of a page that `is` chooses, in the order of their names.
template <class T, class Is, class Write>
Result<QueryAnswer> page_of(model::RecordKind kind, const model::StateView& view, const Query& query, Is is,
                            Write write) {
  std::optional<filter::Filter> filter;
  if (!query.filter.empty()) {
    TRY(filter, filter::Filter::parse(query.filter));
  }
  std::vector<std::pair<T, model::RecordPtr>> chosen;
  Status status = Unit{};
  view.each_record(kind, [&](const model::RecordPtr& record) {
    if (!status.ok() || (query.ns != "*" && !record->name.starts_with(query.ns + "/"))) return;
    auto decoded = model::decode_record<T>(*record);
    if constexpr (std::is_same_v<T, DynamicHostVolume>)
      if (!decoded.ok()) decoded = model::volume_or_failed<T>(*record);
    if (!decoded.ok()) status = decoded.error();
    if (!decoded.ok() || !is(*decoded)) return;
    auto& value = *decoded;
    const auto wanted = filter ? filter->matches(value) : Result<bool>(true);
    if (!wanted.ok())
      status = wanted.error();
    else if (*wanted)
      chosen.emplace_back(std::move(value), record);
  });
  TRY(status);
  if (query.reverse) std::reverse(chosen.begin(), chosen.end());
  json::Writer w;
  std::string next;
  std::uint64_t listed = 0;
  w.begin_array();
  for (const auto& [value, record] : chosen) {
    // Names are compared, because the record with which the page was to begin may be gone.
    const bool before = query.reverse ? record->name > query.next_token : record->name < query.next_token;
    if (!query.next_token.empty() && before) continue;
    if (query.per_page > 0 && listed++ == query.per_page) {
      next = record->name;
      break;
    }
    JsonMembers out(w);
    write(out, value, *record);
  }
  w.end_array();
  auto answer = host_volume_answer(w.take(), view);
  answer.next_token = std::move(next);
  return answer;
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const ListHostVolumes& request,
                                const Query& query) {
  const auto is = [&](const DynamicHostVolume& volume) {
    return (volume.id.starts_with(query.prefix) || volume.name.starts_with(query.prefix)) &&
           volume.node.text.starts_with(request.node) &&
           (request.node_pool.empty() || volume.node_pool == request.node_pool);
  };
  const auto write = [&](JsonMembers& out, const DynamicHostVolume& volume, const model::Record& record) {
    add_stub(out, volume, record, view);
  };
  return page_of<DynamicHostVolume>(model::RecordKind::host_volume, view, query, is, write);
}

Result<QueryAnswer> view_answer(const model::StateView& view, const GetHostVolume& request,
                                const Query& query) {
  const auto record = view.record(model::dynamic_host_volume_key(query.ns, request.id));
  if (!record) {
    QueryAnswer none;
    none.index = std::max(view.records_index(), Index{1});
    return none;
  }
  const auto volume = model::volume_or_failed<DynamicHostVolume>(*record);
  json::Writer w;
  {
    JsonMembers out(w);
    add_stub(out, volume, *record, view);
    out.add("Constraints", volume.constraints)
        .add("RequestedCapacityMinBytes", volume.capacity_min)
        .add("RequestedCapacityMaxBytes", volume.capacity_max)
        .add("RequestedCapabilities", volume.capabilities)
        .add("Parameters", volume.parameters)
        .add("HostPath", volume.host_path)
        .add("Failure", volume.failure);
    if (!volume.generation.id.empty()) out.add("GenerationID", volume.generation.id);
    if (volume.is_held()) out.add("Hold", volume.hold);
    if (volume.backup) out.add("Backup", *volume.backup);
    if (volume.standby) out.add("Standby", *volume.standby);
    write_users(out.under("Allocations"), volume, view);
  }
  return host_volume_answer(w.take(), view);
}

Result<QueryAnswer> view_answer(const model::StateView& view, const ListVolumeClaims& request,
                                const Query& query) {
  const auto is = [&](const model::VolumeClaim& claim) {
    return claim.id.starts_with(query.prefix) && (request.job.empty() || claim.job.text == request.job) &&
           (request.task_group.empty() || claim.task_group == request.task_group) &&
           (request.volume_name.empty() || claim.volume_name == request.volume_name);
  };
  const auto write = [](JsonMembers& out, const model::VolumeClaim& claim, const model::Record& record) {
    out.add("ID", claim.id)
        .add("Namespace", claim.ns)
        .add("JobID", claim.job)
        .add("TaskGroupName", claim.task_group)
        .add("AllocID", claim.alloc)
        .add("VolumeID", claim.volume_id)
        .add("VolumeName", claim.volume_name)
        .add("CreateIndex", record.create_index)
        .add("ModifyIndex", record.modify_index);
  };
  return page_of<model::VolumeClaim>(model::RecordKind::host_volume_claim, view, query, is, write);
}

}  // namespace core::server
