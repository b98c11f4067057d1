// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/volume_transfer.h"

#include <algorithm>
#include <format>

#include "core/features/compose/job/volume_names.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose {
namespace {

// The task of the group that writes to the volume. Null if there is none, or if `group` is null. All pin
// volumes count as one volume, since each service has its own pin for the same paths.
const model::Task* writer_in(const model::TaskGroup* group, const std::string& volume) {
  if (group == nullptr || group->count == 0) return nullptr;
  const auto is_pin = [](const auto& one) { return looks_like_pin_volume(one.first); };
  if (looks_like_pin_volume(volume) && std::ranges::any_of(group->volumes, is_pin))
    return &group->tasks.at(0);
  for (const auto& task : group->tasks)
    for (const auto& mount : task.volume_mounts)
      if (mount.volume == volume && !mount.read_only) return &task;
  return nullptr;
}

// An error if `giver` writes to the volume, and a group of `next` becomes a new writer of it.
Status check_takers(const model::Job& running, const model::TaskGroup& giver, const std::string& volume,
                    const model::Job& next) {
  const auto* from = writer_in(&giver, volume);
  for (const auto& taker : next.groups)
    if (const auto* to = writer_in(&taker, volume);
        from != nullptr && to != nullptr && writer_in(running.group(taker.name), volume) == nullptr)
      return Error{
          Errc::conflict,
          std::format("The new container of {0} could write to {1} while the old container of {2} "
                      "still does. Run 'nomad compose down {2}' first. Nothing was changed.",
                      to->name, looks_like_pin_volume(volume) ? "paths of the node" : "volume " + volume,
                      from->name)};
  return ok_status();
}

// The volume that the task of that name mounts there. Empty if there is none.
std::string volume_at(const model::Job& job, const std::string& service, const std::string& destination) {
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& mount : task.volume_mounts)
        if (task.name == service && mount.destination == destination) return mount.volume;
  return "";
}

bool is_mounted(const model::Job& job, const std::string& volume) {
  return std::ranges::any_of(job.groups, [&](const auto& group) { return group.volumes.contains(volume); });
}

// What `next` has in place of this mount of the service: a volume, or an empty name for none. Unset if the
// volume stays in use, or if it leaves together with its service.
std::optional<std::string> successor_of(const model::Job& registered, const std::string& service,
                                        const model::VolumeMount& mount, const model::Job& next) {
  if (auto own = volume_at(next, service, mount.destination); !own.empty())
    return own == mount.volume ? std::nullopt : std::optional(std::move(own));
  if (is_mounted(next, mount.volume)) return std::nullopt;
  bool service_stays = false;
  for (const auto& group : next.groups)
    for (const auto& task : group.tasks) {
      service_stays |= task.name == service;
      // The service may have been renamed too.
      if (auto other = volume_at(next, task.name, mount.destination);
          !other.empty() && !is_mounted(registered, other))
        return other;
    }
  return service_stays ? std::optional(std::string()) : std::nullopt;
}

}  // namespace

Status check_volume_transfers(const model::Job& running, const model::Job& next) {
  for (const auto& giver : running.groups)
    for (const auto& [volume, request] : giver.volumes)
      if (const auto* updated = next.group(giver.name);
          updated != nullptr && writer_in(updated, volume) == nullptr)
        TRY(check_takers(running, giver, volume, next));
  return ok_status();
}

Status check_kept_orphan(const model::Job& running, const model::TaskGroup& orphan, const model::Job& next) {
  // Count stopped services as running. One that starts again is no new writer: it has shared its volumes with
  // the orphan before.
  auto resumed = running;
  for (auto& group : resumed.groups)
    if (const auto count = model::stopped_count(group); count > 0) group.count = count;
  for (const auto& [volume, request] : orphan.volumes) TRY(check_takers(resumed, orphan, volume, next));
  return ok_status();
}

std::vector<std::string> left_folder_warnings(const model::Job& registered, const model::Job& next) {
  std::vector<std::string> out;
  for (const auto& group : registered.groups)
    for (const auto& task : group.tasks)
      for (const auto& mount : task.volume_mounts) {
        if (mount.read_only || !looks_like_folder_volume(registered.id.text, mount.volume)) continue;
        const auto other = volume_at(next, task.name, mount.destination);
        if (other.empty() || other == mount.volume) continue;
        out.push_back(std::format(
            "{}:{} changes from the volume {} to {}. What the service has written stays in the old one. To "
            "go "
            "on with that data, mount the folder under its old name, or copy it with 'nomad volume export' "
            "and 'nomad volume import'",
            task.name, mount.destination, mount.volume, other));
      }
  return out;
}

std::vector<std::string> abandoned_volumes(const model::Job& registered, const model::Job& next) {
  std::vector<std::string> out;
  for (const auto& group : registered.groups)
    for (const auto& task : group.tasks)
      for (const auto& mount : task.volume_mounts)
        if (const auto other =
                mount.read_only ? std::nullopt : successor_of(registered, task.name, mount, next))
          out.push_back(std::format("{}:{} changes from the volume {} to {}", task.name, mount.destination,
                                    mount.volume, other->empty() ? "no volume" : *other));
  return out;
}

}  // namespace core::compose
