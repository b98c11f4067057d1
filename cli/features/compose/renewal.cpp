// SPDX-License-Identifier: MPL-2.0
// Renews anonymous volumes for `up -V`.
#include <format>

#include "cli/features/compose/change.h"

#include "cli/features/compose/schedules.h"
#include "core/base/text/join.h"
#include "core/features/compose/job/renewal.h"

namespace cli::compose {
namespace {

Names ids_of_volumes(const std::vector<project::ProjectVolume>& volumes) {
  Names out;
  for (const auto& volume : volumes) out.insert(volume.id);
  return out;
}

}  // namespace

core::Status plan_renewal(const Call& call, const core::compose::Progress* running, const Names& services,
                          core::model::Job& next, ProjectChange& change) {
  TRY(const auto stack, find_stack(call));  // with the volumes of all services
  TRY(change.volumes, anonymous_volumes(call, stack, services));
  if (running == nullptr) return core::ok_status();
  auto stopped = running->job;
  TRY(core::compose::stop_groups(*running, services, stopped));
  for (auto& group : stopped.groups) {
    if (!core::compose::has_service(group, services)) continue;
    Names own;
    for (const auto& task : group.tasks) own.insert(task.name);
    TRY(const auto volumes, anonymous_volumes(call, stack, own));
    core::compose::mark_renewing(group, ids_of_volumes(volumes));
    const auto nodes = group.meta.find(core::model::kNodesMeta);
    const auto started = std::ranges::find(next.groups, group.name, &core::model::TaskGroup::name);
    if (nodes != group.meta.end() && started != next.groups.end())
      started->meta[nodes->first] = nodes->second;
  }
  if (core::to_json(stopped) != core::to_json(running->job))
    TRY(change.add_version(*running, services, std::move(stopped)));
  change.work.ending_services.assign(services.begin(), services.end());
  // A run must not begin on a volume that is being deleted. The deferred jobs enable the schedule again.
  return plan_pauses(call, stack, services, change);
}

bool is_renewing(const core::model::Job& job) {
  return std::ranges::any_of(
      job.groups, [](const auto& group) { return group.meta.contains(core::compose::kRenewingMeta); });
}

core::Result<Names> settle_renewal(const Call& call, const core::model::Job& registered,
                                   const Names& selected, const Names& resumed, bool dry_run) {
  if (!is_renewing(registered)) return Names();
  TRY(auto volumes, project::host_volumes(call));
  auto renewal = core::compose::interrupted_renewal(registered, resumed, ids_of_volumes(volumes));
  std::erase_if(renewal.others, [&](const std::string& name) { return selected.contains(name); });
  if (!renewal.others.empty())
    call.err(
        std::format("Warning: an interrupted 'up -V' has left these services stopped; name them, or none, to "
                    "start them: {}",
                    core::join(renewal.others, ", ")));
  if (renewal.services.empty()) return Names();
  call.say(std::format("==> 'up -V' of {} was interrupted {}", core::join(renewal.services, ", "),
                       renewal.begun ? "while it renewed the volumes, so that is finished now"
                                     : "before it renewed a volume, so the data stays"));
  std::erase_if(volumes, [&](const auto& volume) { return !renewal.to_delete.contains(volume.id); });
  if (!dry_run && !volumes.empty()) TRY(await_end(call, registered.id.text, renewal.services));
  if (delete_volumes(call, volumes, dry_run) != 0)
    return core::Error{core::Errc::conflict, "The services are stopped; 'nomad compose start' starts them."};
  return renewal.begun ? renewal.services : Names();
}

}  // namespace cli::compose
