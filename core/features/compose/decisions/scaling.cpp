// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/scaling.h"

#include <algorithm>
#include <format>
#include <utility>

#include "core/base/limits.h"
#include "core/features/compose/job/renewal.h"
#include "core/features/compose/job/schedule.h"
#include "core/features/compose/job/stopping.h"
#include "core/model/job/depends_on.h"

namespace core::compose {
namespace {

Status check_scalable(const model::TaskGroup* group, const std::string& service, std::int64_t count) {
  const auto refusal = [&](std::string_view why) {
    return invalid(std::format("Service {} cannot be scaled: {}", service, why));
  };
  if (group == nullptr) return refusal("it has the count of the service whose network it uses");
  if (is_scheduled(*group)) return refusal("it runs on a schedule");
  if (group->meta.contains(kRenewingMeta))
    return refusal("an interrupted 'up -V' has stopped it; repeat that");
  const auto stopped = group->meta.find(model::kStoppedMeta);
  if (group->every_node || (stopped != group->meta.end() && stopped->second == "global"))
    return refusal("a global service has one instance on each node");
  if (count > limits::kGroupCountMax)
    return refusal(std::format("it may have {} containers", limits::kGroupCountMax));
  return ok_status();
}

// A single instance that lends its anonymous volumes by `volumes_from` names them with their index. Replicas
// must not share them.
void give_own_volumes(const std::string& project, model::TaskGroup& group) {
  const auto stem = project + "_" + group.name;
  for (auto& [label, volume] : group.volumes)
    if ((label.starts_with(stem + "_") || label.starts_with(stem + ".")) && volume.source.ends_with("[0]")) {
      volume.source.resize(volume.source.size() - 3);
      volume.per_alloc = true;
    }
}

Status set_count(const std::string& project, std::int64_t count, model::TaskGroup& group) {
  group.count = count;
  group.meta.erase(model::kStoppedMeta);
  if (count < 2) return ok_status();
  give_own_volumes(project, group);
  const auto has_port = [](const auto& network) { return !network.reserved_ports.empty(); };
  const auto is_shared = [](const auto& volume) { return !volume.second.per_alloc; };
  if (std::ranges::any_of(group.networks, has_port) && !group.volumes.empty() &&
      std::ranges::all_of(group.volumes, is_shared))
    return invalid("Service " + group.name +
                   " cannot be scaled: only one instance on a node can have its port, and its volumes keep "
                   "all on one node");
  return ok_status();
}

}  // namespace

std::set<std::string> with_dependencies(const model::Job& job, std::set<std::string> services) {
  for (std::size_t known = 0; std::exchange(known, services.size()) != services.size();)
    for (const auto& group : job.groups)
      for (const auto& text : group.depends_on)
        if (const auto awaited = model::read_dependency(text); awaited && has_service(group, services))
          services.insert(awaited->group);
  return services;
}

Result<Scaled> scale_groups(const Progress& now, const std::map<std::string, std::int64_t>& counts,
                            bool alone) {
  Scaled out{now.job, {}};
  for (const auto& [service, count] : counts) {
    const auto* group = now.job.group(service);
    TRY(check_scalable(group, service, count));
    if (count > 0 && (group->count == 0 || now.all_ended(*group))) out.services.insert(service);
  }
  if (!alone) out.services = with_dependencies(now.job, std::move(out.services));
  start_groups(now, out.services, out.job);
  for (auto& group : out.job.groups)
    if (const auto count = counts.find(group.name); count != counts.end()) {
      TRY(set_count(now.job.id.text, count->second, group));
      out.services.insert(group.name);
    }
  return out;
}

}  // namespace core::compose
