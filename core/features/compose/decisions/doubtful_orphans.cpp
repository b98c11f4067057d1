// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/doubtful_orphans.h"

#include <algorithm>
#include <format>
#include <utility>

#include "core/base/text/join.h"
#include "core/features/compose/job/stopping.h"
#include "core/features/compose/job/update.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/depends_on.h"

namespace core::compose {
namespace {

constexpr const char* kHowToConfirm =
    "If these files are the whole project, add --take-over to your 'nomad compose up', which removes what "
    "they "
    "lack. If they are another project, give it a name of its own";

Error ends_orphan(const std::string& orphan, const std::string& neighbour) {
  return {Errc::conflict,
          std::format(
              "Another origin has deployed the service {}, which these files lack{}.\n{}.\nNothing was "
              "changed.",
              orphan, neighbour.empty() ? "" : ", and it shares a network with " + neighbour, kHowToConfirm)};
}

// True if the group is stopped and its meta names no node that keeps its containers. False for a stopped
// global service, whose nodes are never recorded.
bool is_retired(const model::TaskGroup& group) {
  const auto stopped = group.meta.find(model::kStoppedMeta);
  return group.count == 0 && !group.meta.contains(model::kNodesMeta) &&
         (stopped == group.meta.end() || stopped->second != "global");
}

}  // namespace

std::string orphans_warning(const std::string& project, const ServiceNames& orphans) {
  return std::format("these services stay, because another origin has deployed them as {}: {}. {}",
                     core::quoted(project), join(orphans, ", "), kHowToConfirm);
}

Status check_orphans_spared(const model::Job& job, const ServiceNames& orphans,
                            const ServiceNames& services) {
  for (const auto& service : services)
    if (orphans.contains(service)) return ends_orphan(service, "");
  for (const auto& group : job.groups)
    for (const auto& orphan : group.tasks)
      for (const auto& task : group.tasks)
        if (orphans.contains(orphan.name) && services.contains(task.name))
          return ends_orphan(orphan.name, task.name);
  return ok_status();
}

Status keep_doubtful_orphans(const model::Job& registered, const ServiceNames& orphans, Translation& next) {
  if (orphans.empty()) return ok_status();
  ServiceNames replaced;
  for (const auto& group : next.job.groups)
    if (!has_service(group, orphans))
      for (const auto& task : group.tasks) replaced.insert(task.name);
  TRY(check_orphans_spared(registered, orphans, replaced));
  auto kept = registered;
  if (registered.stop) {
    auto all = replaced;
    all.insert(orphans.begin(), orphans.end());
    TRY(retire_services({registered}, all, kept));
  }
  return keep_orphans(kept, next);
}

ServiceNames with_dependents(const model::Job& job, ServiceNames services, const ServiceNames& orphans) {
  const auto is_gone = [&](const std::string& text) {
    const auto dependency = model::read_dependency(text);
    return dependency && services.contains(dependency->group);
  };
  for (std::size_t known = 0; std::exchange(known, services.size()) != services.size();)
    for (const auto& group : job.groups)
      if (!has_service(group, orphans) && std::ranges::any_of(group.depends_on, is_gone))
        services.insert(group.name);
  for (const auto& group : job.groups)
    if (services.contains(group.name))
      for (const auto& task : group.tasks)
        if (!orphans.contains(task.name)) services.insert(task.name);
  return services;
}

Status retire_services(const Progress& now, const ServiceNames& services, model::Job& next) {
  ServiceNames fresh;
  for (const auto& group : next.groups)
    if (has_service(group, services) && !is_retired(group)) fresh.insert(group.name);
  TRY(stop_groups(now, services, next));
  for (auto& group : next.groups) {
    if (!fresh.contains(group.name)) continue;
    group.meta.erase(model::kNodesMeta);
    // As in renew_removed(): a node may still have containers with any earlier value of this counter.
    group.meta[model::kRecreatedMeta] = to_string(now.job.job_modify_index);
  }
  return ok_status();
}

}  // namespace core::compose
