// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/covered_mounts.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/model/volume/own_volumes.h"

namespace core::model {
namespace {

// A dump has all the data of its task, wherever that is.
struct Protection {
  bool files = false, dump = false, snapshots = false;
};

Protection protection_of(const Job& job, const Volume& request, const StateView& view) {
  Protection out;
  const auto add = [&](const auto& holder) {
    if (holder.backup) (holder.backup->command.empty() ? out.files : out.dump) = true;
    out.snapshots |= holder.snapshots.has_value();
  };
  if (request.create)
    add(*request.create);
  else
    for (const auto& volume : volumes_named(view, job.ns, request.source)) add(volume);
  return out;
}

bool is_below(const std::string& inner, std::string outer) {
  if (!outer.ends_with('/')) outer += '/';
  return inner.starts_with(outer) && inner.size() > outer.size();
}

}  // namespace

std::vector<std::string> paths_left_out(const Job& job, const StateView& view, const std::string& only) {
  std::set<std::string> out;
  const auto check = [&](const TaskGroup& group, const Task& task, const VolumeMount& outer,
                         const VolumeMount& inner) {
    const auto covering = group.volumes.find(outer.volume), covered = group.volumes.find(inner.volume);
    if (inner.read_only || !is_below(inner.destination, outer.destination) ||
        covering == group.volumes.end() || covered == group.volumes.end() ||
        covering->second.source == covered->second.source)
      return;
    const auto& name = covering->second.source;
    if (!only.empty() && only != name && !only.starts_with(name + "[")) return;
    const auto wanted = protection_of(job, covering->second, view),
               has = protection_of(job, covered->second, view);
    const bool in_backups = !wanted.files || has.files || has.dump;
    if (in_backups && (!wanted.snapshots || has.snapshots)) return;
    out.insert(
        std::format("The {} of volume {} lack {} of task {}, which is another volume. If its data matters, "
                    "protect that volume too, or mount {} there.",
                    in_backups ? "snapshots" : "backups", quoted(name), inner.destination, quoted(task.name),
                    quoted(name)));
  };
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& outer : task.volume_mounts)
        for (const auto& inner : task.volume_mounts) check(group, task, outer, inner);
  return {out.begin(), out.end()};
}

}  // namespace core::model
