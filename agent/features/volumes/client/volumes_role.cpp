// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/volumes_role.h"

#include "core/features/volumes/client/transfers.h"
#include "net/secure/keys.h"

namespace agent::client {
namespace {

VolumePlaces volume_places(const config::Config& config) {
  const auto& client = config.client;
  return {.volumes = client.host_volumes_dir,
          .plugins = client.host_volume_plugin_dir,
          .reserved = {client.state_dir, client.alloc_dir, config.server.data_dir,
                       client.host_volume_plugin_dir}};
}

}  // namespace

VolumesRole::VolumesRole(const RoleContext& context, NodeAdditions& additions)
    : firewall_(context.networks->firewall()),
      volumes_(context.loop, volume_places(context.config), context.config.client.state_dir + "/host_volumes",
               context.config.client.standby_lease, context.link, context.logger) {
  using core::client::StartStep;
  volumes_.prepare(additions.node);
  backups_.emplace(volumes_.tools(), backup_options(context.config), context.logger);
  additions.steps[StartStep::closed_ports] = volumes_.step();
  additions.steps[StartStep::standby] = volumes_.standby_step();
  additions.steps[StartStep::backups] = backups_->step();
  additions.seed_trash = seed_trash();
}

void VolumesRole::begin(const NodeParts& node) {
  volumes_.serve(node.driver, {std::bind_front(&BackupRole::follow, &*backups_), firewall_});
  backups_->serve(node.driver);
}

SeedTrash VolumesRole::seed_trash() {
  const auto add = [disk = volumes_.tools().disk](
                       const core::model::Allocation& alloc, const std::string& volume, core::WallTime now,
                       const SeedTrash::Fill& fill) -> core::Result<SeedTrash::Entry> {
    const auto entry = core::client::volumes::superseded_entry(alloc.ns, volume, alloc.node_id,
                                                               net::secure::random_uuid(), now);
    TRY(disk->add_to_trash(entry, fill));
    return SeedTrash::Entry{entry.volume.name, entry.id};
  };
  return {.add = add, .on_added = [this] { volumes_.report_trash(); }};
}

}  // namespace agent::client
