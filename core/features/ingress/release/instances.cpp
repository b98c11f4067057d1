// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/instances.h"

#include <algorithm>

#include "core/features/ingress/records.h"
#include "core/sched/reconcile/changes.h"

namespace core::ingress {
namespace {

// The index of creation tells a new allocation from an old one that was updated in place.
bool belongs_to(const Release& release, const model::Allocation& alloc, const model::Job& job) {
  if (release.stage == ReleaseStage::passed || is_among(release.proven, alloc.id)) return false;
  if (is_among(release.inherited, alloc.id)) return true;
  const auto version = release.key.version;
  if (!alloc.job || alloc.job->job_modify_index < version || alloc.create_index <= version) return false;
  if (release.until != Index{}) return alloc.create_index < release.until;
  return job.job_modify_index == version || alloc.create_index < job.job_modify_index;
}

// The event that fails a deployment also registers the version to which it reverts.
bool is_automatic_revert(const model::StateView& view, const model::Job& job) {
  return std::ranges::any_of(view.deployments_of(model::key(job)), [&](const model::DeploymentPtr& one) {
    return one->status == model::DeploymentStatus::failed && one->modify_index == job.job_modify_index;
  });
}

bool has_service_with_tags(const model::Allocation& alloc, const model::Service& service) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group != nullptr && std::ranges::any_of(all_services(*group), [&](const model::Service* one) {
           return one->name == service.name && one->tags == service.tags;
         });
}

// Only nodes replace variables, so such tags are taken from an old instance. Empty if none has them.
std::vector<std::string> promoted_tags(const ReleaseGroup& group, const model::Service& service) {
  if (std::ranges::all_of(service.tags, [](const std::string& tag) { return tag.find("${") == tag.npos; }))
    return service.tags;
  for (const auto& one : group.of_job)
    if (!one.alloc->is_canary() && is_instance_of(one, group.group, service) &&
        has_service_with_tags(*one.alloc, service))
      return one.service->tags;
  return {};
}

std::vector<Instance> promoted_instances(const ReleaseGroup& group, const AllocId& canary) {
  std::vector<Instance> out;
  for (const auto* service : all_services(group.group)) {
    if (service->canary_tags.empty()) continue;
    for (const auto& one : group.of_job) {
      if (one.alloc->id != canary || !is_instance_of(one, group.group, *service)) continue;
      auto later = std::make_shared<model::ServiceRegistration>(*one.service);
      later->tags = promoted_tags(group, *service);
      if (model::enables_traefik(later->tags)) out.push_back({one.alloc, std::move(later), one.ready});
    }
  }
  return out;
}

}  // namespace

ReleaseGroup::ReleaseGroup(const model::StateView& state, const model::Job& of, const model::TaskGroup& which)
    : view(state),
      job(of),
      group(which),
      policy(release_policy(which)),
      stored(find_release(state, model::key(of), which.name)),
      of_job(instances_of(state, model::key(of))) {
  std::map<AllocId, std::vector<Instance>> routed;
  for (const auto& one : of_job)
    if (one.service->meta.contains(model::kIngressMeta) || model::enables_traefik(one.service->tags))
      routed[one.alloc->id].push_back(one);
  for (const auto& alloc : view.pick_of(model::key(job), model::is_live)) {
    if (alloc->task_group != group.name) continue;
    auto& member = members.emplace_back(ReleaseMember{alloc, std::move(routed[alloc->id])});
    member.current = alloc->job && alloc->job->job_modify_index == job.job_modify_index;
    member.suspect = stored != nullptr && belongs_to(*stored, *alloc, job);
    if (member.suspect && member.current && alloc->is_canary())
      member.promoted = promoted_instances(*this, alloc->id);
    member.ready = std::ranges::any_of(member.instances, &Instance::ready) ||
                   std::ranges::any_of(member.promoted, &Instance::ready);
  }
}

bool ReleaseGroup::is_at(ReleaseStage stage) const {
  return stored != nullptr && stored->key.version == job.job_modify_index && stored->stage == stage;
}

bool ReleaseGroup::has_only_baseline() const {
  return stored != nullptr && stored->has_baseline && stored->until != stored->key.version &&
         std::ranges::none_of(members, [&](const ReleaseMember& member) {
           return member.is_reference() && member.alloc->create_index < job.job_modify_index;
         });
}

bool ReleaseGroup::awaits_record() const {
  const auto version = job.job_modify_index;
  if (policy.check == ReleaseCheck::off || job.stable ||
      (stored != nullptr && (stored->key.version == version || stored->revert == version)))
    return false;
  const auto calls_for_check = [&](const ReleaseMember& member) {
    return member.suspect || (is_outgoing(member) && !routes(member).addresses.empty());
  };
  return (std::ranges::any_of(members, calls_for_check) || has_only_baseline()) &&
         !is_automatic_revert(view, job) && !watching_nodes(view).empty();
}

bool ReleaseGroup::is_outgoing(const ReleaseMember& member) const {
  return member.is_reference() && !member.current && member.alloc->job &&
         sched::needs_replacement(*member.alloc->job, job, group.name);
}

InstanceRoutes ReleaseGroup::routes(const ReleaseMember& member) const {
  if (member.promoted.empty()) return routes_of(member.instances, group, of_job);
  auto all = member.promoted;
  all.insert(all.end(), member.instances.begin(), member.instances.end());
  auto out = routes_of(all, group, of_job);
  out.in_turns = false;  // it does not get the visitors of the old instances yet
  return out;
}

model::DeploymentPtr current_deployment(const model::StateView& view, const model::Job& job) {
  model::DeploymentPtr out;
  for (const auto& one : view.deployments_of(model::key(job)))
    if (model::is_of(*one, job) && (!out || out->create_index < one->create_index)) out = one;
  return out;
}

std::vector<NodeId> watching_nodes(const model::StateView& view) {
  if (!settings_of(view).enabled) return {};
  auto out = proxies_of(view).ready;
  std::erase_if(out, [&](const NodeId& id) {
    const auto node = view.node(id);
    return !node || node->away();
  });
  std::ranges::sort(out);
  return out;
}

}  // namespace core::ingress
