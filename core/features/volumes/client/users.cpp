// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/users.h"

#include "core/features/volumes/client/copies.h"
#include "core/model/cluster/stopping.h"

namespace core::client::volumes {

bool put_offers(const Offers& offers, model::Node& node) {
  const auto before = node.host_volumes;
  std::erase_if(node.host_volumes, [](const auto& one) { return !one.second.id.empty(); });
  for (const auto& [id, volume] : offers)
    node.host_volumes.try_emplace(volume.name, model::HostVolume{volume.name, volume.host_path, false, id});
  return node.host_volumes != before;
}

Status check_copies(Disk& disk, const Offers& offers, const model::Allocation& alloc) {
  for (const auto& [id, volume] : offers) {
    if (volume.ns != alloc.ns || model::host_volume_request(alloc, volume.name) == nullptr) continue;
    const Made made{volume.host_path};
    if (const auto sound = Copies(disk, {}).offer(volume, {.offered = &made}); !sound.ok())
      return within("host volume " + quoted(volume.name), sound.error());
  }
  return ok_status();
}

Names names_in_use(const Runners& runners) {
  Names out;
  for (const auto& [id, runner] : runners) {
    const auto& alloc = *runner.alloc();
    if (const auto* group = runner.done() ? nullptr : group_of(alloc))
      for (const auto& [label, request] : group->volumes)
        if (model::asks_for_host(request))
          out.emplace(alloc.ns, model::volume_source_of(request, alloc.name));
  }
  return out;
}

std::set<std::string> users_of(const Names& names, const Runners& runners) {
  std::set<std::string> out;
  for (const auto& [ns, name] : names)
    for (const auto& [id, runner] : runners)
      if (!runner.done() && runner.alloc()->ns == ns &&
          model::host_volume_request(*runner.alloc(), name) != nullptr)
        out.insert(id.text);
  return out;
}

std::optional<firewall::Endpoint> closed_ports(const model::Allocation& alloc) {
  if (!std::ranges::all_of(alloc.shared->networks, &model::NetworkResource::is_host)) return std::nullopt;
  firewall::Endpoint out{closed_ports_id(alloc.id.text), firewall::Endpoint::Origin::closed_host};
  model::each_held_port(alloc, [&](const std::string&, const model::Port& port) {
    out.ports.push_back({port.value, port.value, "tcp", "", port.size()});
  });
  return out.ports.empty() ? std::nullopt : std::optional(out);
}

std::vector<RestartAsked> stops_for(const Names& superseded, const Runners& runners) {
  std::vector<RestartAsked> out;
  for (const auto& id : users_of(superseded, runners))
    if (!runners.at(AllocId{id}).stopping())
      out.push_back({AllocId{id}, "", "Its volume is on another node now"});
  return out;
}

Names awaiting_dumps(Disk& disk) {
  Names out;
  if (const auto marks = disk.marks(); marks.ok())
    for (const auto& mark : *marks)
      if (mark.unfilled && mark.has_writes()) out.emplace(mark.volume.ns, mark.volume.name);
  return out;
}

Names awaiting_dumps(const model::NodeOrders& orders) {
  Names out;
  for (const auto& id : orders.unfilled)
    if (const auto* volume = orders.volume(id)) out.emplace(volume->ns, volume->name);
  for (const auto& order : orders.backups)
    if (order.run.stage == model::BackupStage::feeding) out.emplace(order.volume.ns, order.volume.name);
  return out;
}

}  // namespace core::client::volumes
