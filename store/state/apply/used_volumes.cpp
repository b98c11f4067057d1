// SPDX-License-Identifier: MPL-2.0
// What a new allocation does to host volumes: it creates those that its job asks for
// (core/model/volume/own_volumes.h), and adds to the job's history (core/model/volume/volume_history.h).
#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/limits/volume_moves.h"
#include "core/model/stored_record.h"
#include "core/model/volume/own_volumes.h"
#include "core/model/volume/volume_history.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

// The same on every server.
std::string id_of_own_volume(const model::Allocation& alloc, const std::string& name) {
  auto id = core::to_hex(core::digest({alloc.id.text, "\n", name}));
  for (const auto at : {8, 13, 18, 23}) id.insert(static_cast<std::size_t>(at), "-");
  return id;
}

// The id of the volume on the allocation's node. Empty if another plan has created it elsewhere meanwhile:
// the allocation then fails, and its replacement goes there.
std::string create_own_volume(const model::Allocation& alloc, const std::string& name,
                              const model::Volume& request, bool on_each_node, Draft& draft) {
  std::string here;
  bool taken = false;
  std::vector<model::RecordKey> failed;
  draft.any_record(model::RecordKind::host_volume, [&](const model::Record& record) {
    const auto* stored = model::contents_of<model::DynamicHostVolume>(record);
    if (stored != nullptr && stored->name != name) return false;
    const auto other = model::volume_or_failed<model::DynamicHostVolume>(record);
    const bool own = other.ns == alloc.ns, near = other.node == alloc.node_id;
    if (other.name != name || (!near && (!own || on_each_node))) return false;
    if (own && !model::stands_for_creation(other))
      failed.push_back(key(record));
    else if (own && near)
      here = other.id;
    else
      taken = true;
    return false;
  });
  const auto node = draft.node(alloc.node_id);
  if (!here.empty() || taken || !node) return here;
  for (const auto& one : failed) draft.remove(draft.record(one));
  auto volume = model::volume_to_create(*alloc.job, request, name);
  volume.id = id_of_own_volume(alloc, name);
  volume.node = node->id;
  volume.node_pool = node->node_pool;
  put_host_volume(volume, draft);
  return volume.id;
}

void add_to_history(const model::Allocation& alloc, const std::string& name, const std::string& id,
                    Draft& draft) {
  if (id.empty() || alloc.job->everywhere(alloc.task_group)) return;
  auto history = model::volume_history(draft, *alloc.job, name);
  std::erase_if(history.volumes, [&](const std::string& known) {
    return !draft.record(model::dynamic_host_volume_key(alloc.ns, known));
  });
  history.add(alloc, id);
  draft.put(model::to_record(history));
}

}  // namespace

void use_host_volumes(const model::Allocation& alloc, Draft& draft) {
  const auto* group = alloc.job->group(alloc.task_group);
  if (group == nullptr || group->volumes.empty() || draft.level() < core::kLevel4) return;
  const auto node = draft.node(alloc.node_id);
  if (!node) return;
  std::map<std::string, std::string> ids;
  const auto own = model::own_volumes(*alloc.job, *group, alloc.name);
  for (const auto& [name, request] : own.volumes)
    if (!node->host_volumes.contains(name))
      ids[name] = create_own_volume(alloc, name, *request, own.on_each_node, draft);
  for (const auto& [label, request] : group->volumes) {
    if (!model::asks_for_host(request)) continue;
    const auto name = model::volume_source_of(request, alloc.name);
    const auto offered = node->host_volumes.find(name);
    add_to_history(alloc, name, offered != node->host_volumes.end() ? offered->second.id : ids[name], draft);
  }
}

// An empty history is stored, so that none is derived from the job's allocations.
void clear_volume_history(const model::VolumeClaim& claim, Draft& draft) {
  const auto job = draft.job({claim.ns, claim.job});
  if (!job || draft.level() < core::kLevel4) return;
  draft.put(model::to_record(
      model::VolumeHistory{claim.ns, model::history_owner(*job), claim.volume_name, {}, {}}));
}

void prune_volume_histories(Draft& draft) {
  std::vector<std::pair<core::Index, model::RecordKey>> purged;
  std::vector<model::RecordKey> gone;
  draft.any_record(model::RecordKind::volume_history, [&](const model::Record& record) {
    const auto history = model::stored_history(record);
    if (!history || draft.job({history->ns, history->job})) return false;
    const auto exists = [&](const std::string& id) {
      return draft.record(model::dynamic_host_volume_key(history->ns, id)) != nullptr;
    };
    if (std::ranges::any_of(history->volumes, exists))
      purged.emplace_back(record.modify_index, key(record));
    else
      gone.push_back(key(record));
    return false;
  });
  std::sort(purged.rbegin(), purged.rend());
  for (auto at = core::limits::kPurgedVolumeHistoriesMax; at < purged.size(); ++at)
    gone.push_back(purged[at].second);
  std::sort(gone.begin(), gone.end());
  for (const auto& one : gone) draft.remove(draft.record(one));
}

}  // namespace store::state
