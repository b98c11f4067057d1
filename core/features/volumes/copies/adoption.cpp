// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/copies/adoption.h"

#include "core/features/volumes/backups/step.h"
#include "core/model/settings/epochs.h"
#include "core/procedures/locks.h"

namespace core::server {

namespace {

model::Generation adopted_generation(const Survey& survey, const model::DynamicHostVolume& data, Setting& s) {
  const auto epoch = model::Epochs::of(s.view).current();
  auto out = data.generation.successor(make_uuid(s.rng), epoch);
  for (const auto& rival : survey.rivals) out.replace(rival.mark->generation(), epoch);
  if (survey.volume != nullptr) out.replace(survey.volume->generation, epoch);
  // The backups of this data are those of another volume, whose ID stands for its first generation.
  if (survey.volume != nullptr && survey.volume->id != data.id) out.replace({data.id}, epoch);
  return out;
}

}  // namespace

model::VolumeBackupsChanged changing_volume(model::DynamicHostVolume volume, const model::StateView& view) {
  const auto key = model::dynamic_host_volume_key(volume.ns, volume.id);
  const auto stored = view.record(key),
             backups = view.record(model::volume_backups_key(volume.ns, volume.id));
  model::VolumeBackupsChanged event{.ns = volume.ns,
                                    .id = volume.id,
                                    .backups_index = backups ? backups->modify_index : Index{},
                                    .volume_index = stored ? stored->modify_index : Index{}};
  if (const auto* all = view.get<model::VolumeBackups>(key.name)) event.backups = *all;
  event.volume = std::move(volume);
  return event;
}

Result<model::VolumeBackupsChanged> adoption(const Survey& survey, const NodeId& node_id,
                                             const model::DynamicHostVolume& data, model::VolumeOrigin origin,
                                             Setting& s, const std::string& procedure) {
  const auto* before = survey.volume;
  const auto node = s.view.node(node_id);
  if (!node) return Error{Errc::rejected, "node " + node_id.text + " is no longer in the cluster"};
  auto volume = before != nullptr ? *before : data;
  TRY(procedures::check_unlocked(s.view, {{volume.id}, {volume.id, node_id}}, procedure));
  TRY(check_name_is_free_on(*node, volume, s.view));
  const bool same_data = before != nullptr && before->node == node_id && origin.trash.empty();
  volume.generation = adopted_generation(survey, data, s);
  if (!procedure.empty()) volume.generation.id = procedure;
  volume.origin = std::move(origin);
  volume.node = node_id;
  volume.node_pool = node->node_pool;
  if (std::exchange(volume.plugin_id, data.plugin_id) != data.plugin_id) volume.parameters = data.parameters;
  if (volume.id != data.id && !volume.backup) volume.backup = data.backup;
  volume.host_path = data.host_path;
  volume.state = model::DynamicHostVolumeState::pending;
  volume.hold = model::VolumeHold::none;
  volume.filled = true;
  volume.purge = false;
  volume.move = volume.failure = "";
  volume.before = {};
  TRY(model::validate(volume, volume.plugin_id.empty()));
  auto event = changing_volume(std::move(volume), s.view);
  if (event.backups) event.backups->torn = event.backups->incomplete = event.backups->unfilled = false;
  if (before != nullptr && !same_data) stop_volume_users(*before, event, s);
  return event;
}

}  // namespace core::server
