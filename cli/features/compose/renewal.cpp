// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/renewal.h"

#include <fmt/format.h>

#include "cli/features/compose/schedules.h"
#include "core/features/compose/job/renewal.h"

namespace cli::compose {
namespace {

Names ids_of_volumes(const std::vector<project::ProjectVolume>& volumes) {
  Names out;
  for (const auto& volume : volumes) out.insert(volume.id);
  return out;
}

}  // namespace

core::Result<int> renew_anonymous_volumes(const Call& call, const core::compose::Progress* running,
                                          const Names& services) {
  TRY(const auto stack, find_stack(call));  // with the volumes of all services
  if (running == nullptr) return delete_anonymous_volumes(call, stack, services);
  auto next = running->job;
  TRY(core::compose::stop_groups(*running, services, next));
  for (auto& group : next.groups) {
    if (!core::compose::has_service(group, services)) continue;
    Names own;
    for (const auto& task : group.tasks) own.insert(task.name);
    TRY(const auto volumes, anonymous_volumes(call, stack, own));
    core::compose::mark_renewing(group, ids_of_volumes(volumes));
  }
  if (core::to_json(next) != core::to_json(running->job))
    TRY(submit_change(call, *running, services, std::move(next)));
  // A run must not begin on a volume that is being deleted. `up` enables the schedule again.
  TRY(pause_schedules(call, stack, services));
  TRY(await_end(call, stack.name, services));
  return delete_anonymous_volumes(call, stack, services);
}

core::Result<Names> settle_renewal(const Call& call, const core::model::Job& registered,
                                   const Names& selected, const Names& resumed, bool dry_run) {
  if (std::ranges::none_of(registered.groups, [](const auto& group) {
        return group.meta.contains(core::compose::kRenewingMeta);
      }))
    return Names();
  TRY(auto volumes, project::host_volumes(call));
  auto renewal = core::compose::interrupted_renewal(registered, resumed, ids_of_volumes(volumes));
  std::erase_if(renewal.others, [&](const std::string& name) { return selected.contains(name); });
  if (!renewal.others.empty())
    call.err(
        fmt::format("Warning: an interrupted 'up -V' has left these services stopped; name them, or none, to "
                    "start them: {}",
                    fmt::join(renewal.others, ", ")));
  if (renewal.services.empty()) return Names();
  call.say(fmt::format("==> 'up -V' of {} was interrupted {}", fmt::join(renewal.services, ", "),
                       renewal.begun ? "while it renewed the volumes, so that is finished now"
                                     : "before it renewed a volume, so the data stays"));
  std::erase_if(volumes, [&](const auto& volume) { return !renewal.to_delete.contains(volume.id); });
  if (!dry_run && !volumes.empty()) TRY(await_end(call, registered.id.text, renewal.services));
  if (delete_volumes(call, volumes, dry_run) != 0)
    return core::Error{core::Errc::conflict, "The services are stopped; 'nomad compose start' starts them."};
  return renewal.begun ? renewal.services : Names();
}

}  // namespace cli::compose
