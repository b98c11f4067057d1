// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/own_volume_needs.h"

#include <algorithm>

#include "core/model/cluster/stopping.h"
#include "core/model/job/ingress.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/volume/standby_rules.h"
#include "core/model/volume/volume_history.h"
#include "core/sched/fleet/ports.h"

namespace core::sched {
namespace {

// The history saves the search through all volumes, unless the volume is new.
std::vector<model::DynamicHostVolume> existing_volumes(const model::StateView& view, const model::Job& job,
                                                       const std::string& name) {
  std::vector<model::DynamicHostVolume> out;
  const auto record = view.record(model::volume_history_key(job.ns, model::history_owner(job), name));
  if (const auto history = record ? model::stored_history(*record) : std::nullopt)
    for (const auto& id : history->volumes)
      if (auto volume = model::find_dynamic_host_volume(view, job.ns, id);
          volume && model::stands_for_creation(*volume))
        out.push_back(std::move(*volume));
  return out.empty() ? model::volumes_named(view, job.ns, name) : out;
}

using GroupList = std::vector<const model::TaskGroup*>;

// Elsewhere a group that cannot start is rescheduled, but its new volume would keep it on this node.
bool cannot_start_networks(const model::Node& node, const GroupList& groups) {
  return model::find_condition(node.conditions, model::ConditionKind::firewall) != nullptr &&
         std::ranges::any_of(groups, [](const model::TaskGroup* group) {
           return !std::ranges::all_of(group->networks, &model::NetworkResource::is_host);
         });
}

// Names the first port of `group` that one of `others` holds, and its holder; empty if there is none.
std::string held_port_text(const model::TaskGroup& group, const std::vector<model::AllocPtr>& others) {
  std::string out;
  for (const auto& wanted : group.networks.front().reserved_ports)
    for (const auto& alloc : others)
      model::each_held_port(*alloc, [&](const std::string&, const model::Port& held) {
        if (const auto number = model::common_port(wanted, held); number != 0 && out.empty())
          out = "port " + std::to_string(number) + " of group " + group.name + " is held by " +
                (alloc->ns == model::kIngressNamespace ? "the ingress" : "another allocation");
      });
  return out;
}

// Empty if the node has the ports of all groups. The groups' own allocations will give theirs back.
std::string lacking_port(const model::StateView& view, const model::Job& job, const model::Node& node,
                         const GroupList& groups) {
  const auto has_static_port = [](const model::TaskGroup* group) {
    return group->count != 0 && !group->networks.empty() && !group->networks.front().reserved_ports.empty();
  };
  if (groups.size() < 2 || job.ends() || std::ranges::none_of(groups, has_static_port)) return "";
  PortIndex ports(node);
  std::vector<model::AllocPtr> others;
  for (const auto& alloc : view.pick_on(node.id, model::is_live))
    if (alloc->job_key() != model::key(job) ||
        std::ranges::count(groups, alloc->task_group, &model::TaskGroup::name) == 0)
      ports.add(*others.emplace_back(alloc));
  Rng rng(1);  // it does not decide whether there is an offer
  for (const auto* group : groups) {
    if (!has_static_port(group)) continue;
    const auto offer = ports.offer(with_host_networks_of(node, {{"", group->networks}}),
                                   model::dynamic_ports(node, {}), rng);
    if (offer.ok()) continue;
    const auto held = held_port_text(*group, others);
    return held.empty() ? "group " + group->name + ": " + offer.error().detail : held;
  }
  return "";
}

}  // namespace

OwnVolumeNeeds::OwnVolumeNeeds(const model::StateView& view, const model::Job& job,
                               const model::TaskGroup& group, std::string_view instance)
    : view_(view), job_(job), own_(model::own_volumes(job, group, instance)) {
  for (const auto& [name, request] : own_.volumes) {
    existing_[name] =
        own_.on_each_node ? model::volumes_named(view, job.ns, name) : existing_volumes(view, job, name);
    if (existing_[name].empty() && !request->per_alloc && !own_.on_each_node) bound_ = own_.groups;
  }
  after_restore_ = !own_.volumes.empty() && model::RestoreHold(view, {}).may_refuse();
  std::int64_t allocs = 0;
  for (const auto* one : bound_)
    for (auto left = one->count.value_or(1); left > 0; --left, ++allocs)
      for (const auto& task : one->tasks)
        if (task.resources && (!task.lifecycle || task.lifecycle->sidecar))
          of_bound_ += model::amount(*task.resources);
  if (allocs < 2 || job.ends()) of_bound_ = {};
}

bool OwnVolumeNeeds::creates(const std::string& name, const model::Node& node) const {
  const auto& volumes = existing_.at(name);
  return own_.on_each_node ? std::ranges::count(volumes, node.id, &model::DynamicHostVolume::node) == 0
                           : volumes.empty();
}

bool OwnVolumeNeeds::provides(const std::string& name, const model::Node& node) const {
  const auto volumes = existing_.find(name);
  if (volumes == existing_.end()) return false;
  return creates(name, node) ||
         std::ranges::any_of(volumes->second, [&](const model::DynamicHostVolume& volume) {
           return volume.node == node.id && model::is_being_created(volume);
         });
}

bool OwnVolumeNeeds::has_room(const model::Node& node) const {
  if (of_bound_ == model::Amount{}) return true;
  auto used = view_.used_on(node.id);
  used += of_bound_;
  if (model::over(used, model::capacity(node)).empty()) return true;
  for (const auto& alloc : view_.pick_on(node.id, model::is_live))
    if (alloc->job_key() == model::key(job_) &&
        std::ranges::count(bound_, alloc->task_group, &model::TaskGroup::name) > 0)
      used -= model::amount(*alloc);
  return model::over(used, model::capacity(node)).empty();
}

std::string OwnVolumeNeeds::refusal(const model::Node& node) const {
  for (const auto& [name, request] : own_.volumes) {
    if (!creates(name, node)) {
      if (!bound_.empty() &&
          std::ranges::count(existing_.at(name), node.id, &model::DynamicHostVolume::node) == 0)
        return "host volume " + name + ", which the job also uses, is on another node";
      continue;
    }
    const auto& plugin = request->create->plugin_id;
    if (!node.attributes.find("plugins.host_volume." + plugin + ".version"))
      return "missing host volume plugin " + plugin;
    if (auto why = request->create->standby ? model::unfit_for_standby(node) : ""; !why.empty()) return why;
    if (auto why = request->create->snapshots ? model::unfit_for_snapshots(node) : ""; !why.empty())
      return why;
    if (node.host_volumes.contains(name)) return "another host volume has the name " + name;
    if (!own_.on_each_node && cannot_start_networks(node, own_.groups))
      return "the node's firewall rules cannot be applied, so it gets no new host volume";
    if (!after_restore_) continue;
    if (auto why = model::RestoreHold(view_, node.id).of_creation(job_.ns, name, own_.on_each_node);
        !why.empty())
      return why;
  }
  if (auto why = lacking_port(view_, job_, node, bound_); !why.empty()) return why;
  return has_room(node) ? "" : "no room for all allocations that share a new host volume";
}

}  // namespace core::sched
