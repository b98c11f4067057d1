// SPDX-License-Identifier: MPL-2.0
#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/client/csi/capability.h"
#include "agent/client/csi/controller_work.h"
#include "agent/client/csi/snapshot_messages.h"

namespace agent::client::csi {
namespace {

using core::server::CsiVerb;
using core::server::CsiWork;
using core::server::ReportCsiWork;

// Copying a large volume or moving a disk to another machine can take long.
constexpr core::Duration kWorkTime = std::chrono::minutes(5);

std::vector<VolumeCapability> capabilities_of(const core::model::CsiVolume& volume) {
  std::vector<VolumeCapability> out;
  for (const auto& mode : volume.capabilities) out.push_back(capability_of(mode, volume.mount_options));
  return out;
}

std::vector<Topology> topologies_of(const std::vector<core::model::CsiTopology>& all) {
  std::vector<Topology> out;
  for (const auto& one : all) out.push_back(topology_of(one));
  return out;
}

CreateVolume creation_of(const CsiWork& work) {
  const auto& volume = work.volume;
  CreateVolume out;
  out.name = volume.name;
  out.capabilities = capabilities_of(volume);
  out.parameters = volume.parameters;
  out.secrets = work.secrets;
  if (volume.capacity_min > 0 || volume.capacity_max > 0)
    out.capacity_range = {volume.capacity_min, volume.capacity_max};
  if (!volume.snapshot_id.empty()) out.content_source = {.snapshot = {{volume.snapshot_id}}, .volume = {}};
  if (!volume.clone_id.empty()) out.content_source = {.snapshot = {}, .volume = {{volume.clone_id}}};
  if (const auto& asked = volume.requested_topologies;
      asked && !(asked->required.empty() && asked->preferred.empty()))
    out.accessibility = {topologies_of(asked->required), topologies_of(asked->preferred)};
  return out;
}

// Checks that the plugin confirmed each requested capability. Older plugins may leave out those that they do
// not know.
std::string not_confirmed(const std::vector<VolumeCapability>& asked,
                          const ValidateVolumeCapabilities::Response& answer) {
  if (!answer.confirmed) return answer.message;  // many plugins answer nothing at all, which Nomad accepts
  for (const auto& wanted : asked) {
    const auto& said = answer.confirmed->capabilities;
    const bool there = std::any_of(said.begin(), said.end(), [&](const VolumeCapability& one) {
      return one.access.mode == wanted.access.mode && one.block.has_value() == wanted.block.has_value();
    });
    if (!there) return "the CSI plugin does not confirm all requested capabilities of the volume";
  }
  return "";
}

core::server::CsiListed listed(const ListVolumes::Entry& entry) {
  core::server::CsiListed out{.external_id = entry.volume.volume_id,
                              .capacity = entry.volume.capacity_bytes,
                              .context = entry.volume.context,
                              .published_nodes = {},
                              .status = {}};
  if (!entry.status) return out;
  out.published_nodes = entry.status->published_nodes;
  if (const auto& condition = entry.status->condition) {
    out.abnormal = condition->abnormal;
    out.status = condition->message;
  }
  return out;
}

core::server::CsiSnapshot shown(const SnapshotInfo& snapshot) {
  core::server::CsiSnapshot out;
  out.id = snapshot.snapshot_id;
  out.external_source_id = snapshot.source_volume_id;
  out.size = snapshot.size_bytes;
  out.create_seconds = snapshot.creation_time.seconds;
  out.ready = snapshot.ready_to_use;
  return out;
}

std::int32_t entries_of(const CsiWork& work) {
  return static_cast<std::int32_t>(std::clamp<std::int64_t>(work.max_entries, 0, INT32_MAX));
}

}  // namespace

void do_work(Calls& plugin, const CsiWork& work, std::function<void(ReportCsiWork)> done,
             bool can_attach_read_only) {
  // A failed call is reported only as an error. `missing_is_fine`: not_found means that there was nothing to
  // do.
  const auto then = [&]<class Response>(Response*, auto read, bool missing_is_fine = false) {
    return [done, read, missing_is_fine, secrets = work.secrets](const core::Result<Response>& answer) {
      ReportCsiWork report;
      if (answer.ok())
        read(*answer, report);
      else if (!missing_is_fine || answer.error().code != core::Errc::not_found)
        report.error = without_secrets(answer.error(), secrets).detail;
      done(std::move(report));
    };
  };
  const auto nothing = [](const Empty&, ReportCsiWork&) {};
  const auto& volume = work.volume;
  switch (work.verb) {
    case CsiVerb::create:
      return plugin.ask(creation_of(work), kWorkTime,
                        then(static_cast<CreateVolume::Response*>(nullptr),
                             [](const CreateVolume::Response& made, ReportCsiWork& report) {
                               if (made.volume.volume_id.empty())
                                 report.error = "CreateVolume: the plugin's response has no volume ID";
                               report.external_id = made.volume.volume_id;
                               report.capacity = made.volume.capacity_bytes;
                               report.context = made.volume.context;
                               for (const auto& topology : made.volume.accessible_topology)
                                 report.topologies.push_back(topology_of(topology));
                             }));
    case CsiVerb::remove:
      return plugin.ask(DeleteVolume{.volume_id = volume.external_id, .secrets = work.secrets}, kWorkTime,
                        then(static_cast<Empty*>(nullptr), nothing, true));
    case CsiVerb::validate: {
      const auto asked = capabilities_of(volume);
      return plugin.ask(
          ValidateVolumeCapabilities{.volume_id = volume.external_id,
                                     .volume_context = volume.context,
                                     .capabilities = asked,
                                     .parameters = volume.parameters,
                                     .secrets = work.secrets},
          kWorkTime,
          then(static_cast<ValidateVolumeCapabilities::Response*>(nullptr),
               [asked](const ValidateVolumeCapabilities::Response& answer, ReportCsiWork& report) {
                 report.error = not_confirmed(asked, answer);
               }));
    }
    case CsiVerb::attach:
      return plugin.ask(
          ControllerPublishVolume{.volume_id = volume.external_id,
                                  .node_id = work.claim.external_node_id,
                                  .capability = capability_of(work.claim.mode, work.claim.mount_options),
                                  .read_only = !work.claim.write && can_attach_read_only,
                                  .secrets = work.secrets,
                                  .volume_context = volume.context},
          kWorkTime,
          then(static_cast<ControllerPublishVolume::Response*>(nullptr),
               [](const ControllerPublishVolume::Response& answer, ReportCsiWork& report) {
                 report.publish_context = answer.publish_context;
               }));
    case CsiVerb::detach:
      return plugin.ask(ControllerUnpublishVolume{.volume_id = volume.external_id,
                                                  .node_id = work.claim.external_node_id,
                                                  .secrets = work.secrets},
                        kWorkTime, then(static_cast<Empty*>(nullptr), nothing, true));
    case CsiVerb::list:
      return plugin.ask(ListVolumes{.max_entries = entries_of(work), .starting_token = work.starting_token},
                        kWorkTime,
                        then(static_cast<ListVolumes::Response*>(nullptr),
                             [](const ListVolumes::Response& answer, ReportCsiWork& report) {
                               for (const auto& entry : answer.entries)
                                 report.volumes.push_back(listed(entry));
                               report.next_token = answer.next_token;
                             }));
    case CsiVerb::create_snapshot:
      return plugin.ask(CreateSnapshot{.source_volume_id = work.snapshot.external_source_id,
                                       .name = work.snapshot.name,
                                       .secrets = work.secrets,
                                       .parameters = work.snapshot.parameters},
                        kWorkTime,
                        then(static_cast<CreateSnapshot::Response*>(nullptr),
                             [](const CreateSnapshot::Response& made, ReportCsiWork& report) {
                               if (made.snapshot.snapshot_id.empty())
                                 report.error = "CreateSnapshot: the plugin's response has no snapshot ID";
                               report.snapshots.push_back(shown(made.snapshot));
                             }));
    case CsiVerb::remove_snapshot:
      return plugin.ask(DeleteSnapshot{.snapshot_id = work.snapshot.id, .secrets = work.secrets}, kWorkTime,
                        then(static_cast<Empty*>(nullptr), nothing, true));
    case CsiVerb::list_snapshots:
      return plugin.ask(ListSnapshots{.max_entries = entries_of(work),
                                      .starting_token = work.starting_token,
                                      .secrets = work.secrets},
                        kWorkTime,
                        then(static_cast<ListSnapshots::Response*>(nullptr),
                             [](const ListSnapshots::Response& answer, ReportCsiWork& report) {
                               for (const auto& entry : answer.entries)
                                 report.snapshots.push_back(shown(entry.snapshot));
                               report.next_token = answer.next_token;
                             }));
  }
}

}  // namespace agent::client::csi
