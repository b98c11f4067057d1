// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/host_volume_needs.h"

#include <algorithm>

#include "core/model/stored_record.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::sched {
namespace {

const std::string kNoSuchVolume = "missing compatible host volumes";

}  // namespace

bool has_own_volumes(const model::TaskGroup& group) {
  return std::any_of(group.volumes.begin(), group.volumes.end(), [](const auto& volume) {
    return volume.second.per_alloc || volume.second.sticky.value_or(false);
  });
}

HostVolumeNeeds::HostVolumeNeeds(const model::StateView& view, const model::Job& job,
                                 const model::TaskGroup& group, std::string_view instance)
    : view_(view),
      job_(job),
      group_(group),
      ns_(job.ns),
      instance_(instance.empty() ? model::alloc_name(job.id, group.name, 0) : std::string(instance)) {
  const auto& name = instance_;
  for (const auto& [label, request] : group.volumes) {
    if (!model::asks_for_host(request)) continue;
    auto& need = needs_.emplace_back();
    need.request = request;
    need.request.source = model::volume_source_of(request, name);
    if (!request.sticky.value_or(false)) continue;
    const auto id = model::volume_claim_id(ns_, name, need.request.source);
    const auto record = view.record(model::volume_claim_key(ns_, id));
    if (!record) continue;
    // No volume has the claim's own name as its id, so a claim that cannot be read places nothing.
    const auto claim = model::decode_record<model::VolumeClaim>(*record);
    need.claimed = claim.ok() ? claim->volume_id : record->name;
  }
  if (!needs_.empty()) own_.emplace(view, job, group, name);
}

const std::string* HostVolumeNeeds::refusal(const model::Node& node) {
  if (auto why = own_ ? own_->refusal(node) : ""; !why.empty())
    return &*reasons_.insert(std::move(why)).first;
  for (auto& need : needs_)
    if (auto why = refusal(need, node); !why.empty()) return &*reasons_.insert(std::move(why)).first;
  return nullptr;
}

std::string HostVolumeNeeds::refusal(Need& need, const model::Node& node) {
  const auto& request = need.request;
  if (own_->provides(request.source, node)) return {};
  const auto offered = node.host_volumes.find(request.source);
  if (offered == node.host_volumes.end()) return kNoSuchVolume;
  const auto& id = offered->second.id;
  if (id.empty()) {
    if (offered->second.read_only && !request.read_only) return kNoSuchVolume;
    return request.sticky.value_or(false)
               ? "host volume " + request.source + " is in the node's configuration, and cannot be sticky"
               : std::string();
  }
  const auto volume = model::find_dynamic_host_volume(view_, ns_, id);
  if (!volume || volume->node != node.id) return kNoSuchVolume;  // it is in another namespace, or has moved
  if (need.claimed && *need.claimed != id)
    return "host volume " + request.source + " is not the one that the allocation had before";
  if (is_empty_twin(need, *volume))
    return "host volume " + request.source +
           " is not the one in which the job has data (allow_empty in its volume block accepts it)";
  return model::refusal(*volume, request);
}

bool HostVolumeNeeds::is_empty_twin(Need& need, const model::DynamicHostVolume& volume) {
  if (volume.plugin_id.empty() || volume.filled || need.request.allow_empty.value_or(false) ||
      job_.everywhere(group_) || need.claimed == volume.id)
    return false;
  if (!need.history) {
    need.history = model::volume_history(view_, job_, need.request.source);
    std::erase_if(need.history->volumes, [&](const std::string& id) {
      const auto known = model::find_dynamic_host_volume(view_, ns_, id);
      return !known || !model::stands_for_creation(*known);
    });
  }
  return !need.history->volumes.empty() && !need.history->has(volume.id) && !may_begin_anew(need, instance_);
}

// An instance that is added to the job has no data yet. It needs a volume of its own if it cannot share one.
bool HostVolumeNeeds::may_begin_anew(const Need& need, std::string_view instance) const {
  const auto known = need.history->instances.find(group_.name);
  if (known != need.history->instances.end() && model::name_index(instance).value_or(0) < known->second)
    return false;
  const auto keeps_apart = [](const model::Constraint& rule) {
    return rule.operand.starts_with("distinct_");
  };
  const bool new_group = known == need.history->instances.end();
  // A group that has only got another name would lose its data.
  if (new_group && std::ranges::any_of(need.history->instances,
                                       [&](const auto& one) { return job_.group(one.first) == nullptr; }))
    return false;
  return model::exclude_each_other(need.request, need.request) ||
         std::ranges::any_of(job_.constraints, keeps_apart) ||
         (!new_group &&
          (need.request.sticky.value_or(false) || std::ranges::any_of(group_.constraints, keeps_apart)));
}

bool HostVolumeNeeds::holds_for(std::string_view instance) const {
  return std::ranges::all_of(needs_, [&](const Need& need) {
    return !need.history || may_begin_anew(need, instance) == may_begin_anew(need, instance_);
  });
}

VolumeWriters::VolumeWriters(const Fleet& fleet, const Peers& peers, const model::Job& job,
                             Peers::GroupIndex group)
    : peers_(peers) {
  for (const auto& [label, request] : job.groups[group].volumes) {
    // With per_alloc, allocations have volumes of their own.
    if (!model::asks_for_host(request) || request.read_only || request.per_alloc) continue;
    std::vector<Peers::GroupIndex> rivals;
    for (Peers::GroupIndex other = 0; other < job.groups.size(); ++other)
      for (const auto& [name, theirs] : job.groups[other].volumes)
        if (model::asks_for_host(theirs) && theirs.source == request.source &&
            model::exclude_each_other(request, theirs))
          rivals.push_back(other);
    for (HostIndex host = 0; host < fleet.hosts().size(); ++host) {
      const auto& node = *fleet.hosts()[host].node;
      if (!node.host_volumes.contains(request.source)) continue;
      for (const auto other : rivals) rivals_.emplace_back(host, other);
      for (const auto& alloc : fleet.view().pick_on(node.id, model::holds_room)) {
        if (alloc->job_key() == model::key(job)) continue;
        const auto* theirs = model::host_volume_request(*alloc, request.source);
        if (theirs != nullptr && model::exclude_each_other(request, *theirs)) taken_.insert(host);
      }
    }
  }
  std::sort(rivals_.begin(), rivals_.end());
}

bool VolumeWriters::refuses(HostIndex host) const {
  if (taken_.contains(host)) return true;
  for (auto at = std::lower_bound(rivals_.begin(), rivals_.end(), std::pair(host, Peers::GroupIndex{0}));
       at != rivals_.end() && at->first == host; ++at)
    if (peers_.on(host, at->second) > 0) return true;
  return false;
}

}  // namespace core::sched
