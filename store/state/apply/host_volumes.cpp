// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command. What depends on the order of the log is decided here: whether a name
// is free on the node, and whether a volume is in use.
#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;
using model::DynamicHostVolume;
using model::DynamicHostVolumeState;
using model::RecordKind;

Status check_no_users(const DynamicHostVolume& volume, const Draft& draft) {
  std::string users;
  draft.each_alloc_on(volume.node, [&](const model::Allocation& alloc) {
    if (alloc.ns != volume.ns || !model::host_volume_request(alloc, volume.name)) return;
    users += (users.empty() ? "" : " ") + alloc.id.text;
  });
  if (users.empty()) return core::ok_status();
  return Error{Errc::rejected, "volume " + volume.id + " in use by allocations: [" + users + "]"};
}

Status check_name_is_free(const DynamicHostVolume& volume, const Draft& draft) {
  const bool taken = draft.any_record(RecordKind::host_volume, [&](const model::Record& record) {
    const auto other = model::volume_or_failed<DynamicHostVolume>(record);
    return other.node == volume.node && other.name == volume.name && other.id != volume.id;
  });
  if (!taken) return core::ok_status();
  return Error{Errc::conflict,
               "node " + volume.node.text + " has a host volume " + core::quoted(volume.name) + " already"};
}

Status check_made(const DynamicHostVolume& volume, core::Index replaces, const Draft& draft) {
  const auto stored = draft.record(model::dynamic_host_volume_key(volume.ns, volume.id));
  if ((stored ? stored->modify_index : core::Index{}) != replaces)
    return Error{Errc::conflict, "volume " + volume.id + " was changed meanwhile"};
  if (volume.state == DynamicHostVolumeState::deleting) return check_no_users(volume, draft);
  return stored ? core::ok_status() : check_name_is_free(volume, draft);
}

// The node offers the volume from the moment it is ready, so that a scheduler that sees one sees both. But a
// volume of the node's configuration, which has no id, keeps its name.
void offer(const DynamicHostVolume& volume, Draft& draft) {
  const auto node = draft.node(volume.node);
  if (!node) return;
  const model::HostVolume offered{volume.name, volume.host_path, false, volume.id};
  if (const auto now = node->host_volumes.find(volume.name);
      now != node->host_volumes.end() && (now->second.id.empty() || now->second == offered))
    return;
  auto next = *node;
  next.host_volumes[volume.name] = offered;
  draft.put(std::move(next), Extent::whole);
}

void withdraw(const DynamicHostVolume& volume, Draft& draft) {
  const auto node = draft.node(volume.node);
  if (!node) return;
  const auto offered = node->host_volumes.find(volume.name);
  if (offered == node->host_volumes.end() || offered->second.id != volume.id) return;
  auto next = *node;
  next.host_volumes.erase(volume.name);
  draft.put(std::move(next), Extent::whole);
}

void put_made(DynamicHostVolume volume, Draft& draft) {
  if (!volume.create_time.set()) volume.create_time = draft.time();
  volume.modify_time = draft.time();
  ensure_namespace(volume.ns, draft);
  if (volume.state == DynamicHostVolumeState::ready) offer(volume, draft);
  draft.put(model::to_record(volume));
}

void remove_claims(Draft& draft, const std::function<bool(const model::VolumeClaim&)>& is) {
  std::vector<model::RecordKey> gone;
  draft.any_record(RecordKind::host_volume_claim, [&](const model::Record& record) {
    const auto claim = model::decode_record<model::VolumeClaim>(record);
    if (claim.ok() && is(*claim)) gone.push_back(key(record));
    return false;
  });
  for (const auto& claim : gone)
    if (const auto stored = draft.record(claim)) draft.remove(stored);
}

}  // namespace

void put_host_volume(model::DynamicHostVolume volume, Draft& draft) { put_made(std::move(volume), draft); }
void withdraw_host_volume(const model::DynamicHostVolume& volume, Draft& draft) { withdraw(volume, draft); }
Status check_volume_name_is_free(const model::DynamicHostVolume& volume, const Draft& draft) {
  return check_name_is_free(volume, draft);
}

Status apply(model::HostVolumesChanged event, Draft& draft, Applied& applied) {
  if (event.volume) {
    TRY(check_made(*event.volume, event.replaces, draft));
    put_made(std::move(*event.volume), draft);
  }
  for (const auto& removed : event.removed) {
    const auto stored = draft.record(removed);
    if (!stored) continue;
    if (removed.kind == RecordKind::host_volume) {
      const auto volume = model::volume_or_failed<DynamicHostVolume>(*stored);
      withdraw(volume, draft);
      remove_claims(draft, [&](const auto& claim) { return claim.volume_id == volume.id; });
    } else if (const auto claim = model::decode_record<model::VolumeClaim>(*stored); claim.ok()) {
      clear_volume_history(*claim, draft);
    }
    draft.remove(stored);
    if (removed.kind == RecordKind::host_volume) prune_volume_histories(draft);
  }
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

void claim_sticky_volumes(const model::Allocation& alloc, Draft& draft) {
  const auto* group = alloc.job->group(alloc.task_group);
  if (group == nullptr) return;
  for (const auto& [name, request] : group->volumes) {
    if (!model::asks_for_host(request) || !request.sticky.value_or(false)) continue;
    const auto node = draft.node(alloc.node_id);
    const auto offered =
        node ? node->host_volumes.find(request.source) : decltype(node->host_volumes.end()){};
    if (!node || offered == node->host_volumes.end() || offered->second.id.empty()) continue;
    draft.put(model::to_record(
        model::VolumeClaim{.id = model::volume_claim_id(alloc.ns, alloc.name, request.source),
                           .ns = alloc.ns,
                           .job = alloc.job_id,
                           .task_group = alloc.task_group,
                           .alloc = alloc.id,
                           .volume_id = offered->second.id,
                           .volume_name = request.source}));
  }
}

void remove_volume_claims(const std::set<model::JobKey>& jobs, Draft& draft) {
  if (jobs.empty()) return;
  remove_claims(draft, [&](const auto& claim) { return jobs.contains({claim.ns, claim.job}); });
  prune_volume_histories(draft);
}

}  // namespace store::state
