// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/data_from.h"

#include <algorithm>

#include "cli/features/volumes/restore.h"
#include "core/features/compose/decisions/project_copy.h"
#include "core/features/volumes/model/backups.h"

namespace cli::project {

core::Status make_copy(const Call& call, const std::string& source,
                       const std::optional<core::model::Job>& registered, core::compose::Translation& next) {
  if (source == next.job.id.text)
    return core::invalid("-data-from names this project itself; give the copy another name with -p");
  TRY(const auto original, registered_job(call, source));
  TRY(auto warnings, core::compose::make_copy_of(source, original ? &*original : nullptr,
                                                 registered ? &*registered : nullptr, next.job));
  for (auto& warning : warnings) next.warnings.push_back(std::move(warning));
  return core::ok_status();
}

core::Status restrict_run_in_copy(const Call& call, const std::optional<core::model::Job>& registered,
                                  core::model::Job& run) {
  const auto source = registered ? core::compose::copied_project(*registered) : "";
  if (source.empty()) return core::ok_status();
  TRY(const auto original, registered_job(call, source));
  if (original) return core::compose::prevent_shared_writes(*original, run);
  core::compose::keep_protected_paths(*registered, run);
  return core::ok_status();
}

core::Status copy_volumes(const Call& call, const std::string& source, const core::model::Job& job,
                          bool dry_run) {
  TRY(const auto all, cli::host_volumes(call, ""));
  std::vector<VolumeClone> clones;
  bool has_any = false;
  for (const auto& volume : all) {
    if (volume.created_by != source) continue;
    has_any = true;
    if (std::ranges::any_of(
            job.groups, [&](const auto& group) { return core::model::asks_for_volume(group, volume.name); }))
      return core::Error{core::Errc::rejected, "The project would use volume " + core::quoted(volume.name) +
                                                   " of " + source +
                                                   " itself, and no copy; remove its `name` or `external`"};
    const auto name = core::compose::name_of_copy(volume.name, source, job.id.text);
    if (name.empty() || core::model::creation_of(job, name) == nullptr) continue;
    if (const auto own = std::ranges::find(all, name, &HostVolumeStub::name); own != all.end())
      call.say("==> Volume " + name +
               " exists, and keeps its data. After `down`, this makes way for a new copy: " +
               core::model::volume_command("delete -type host", own->ns, own->id));
    else if (dry_run)
      call.say("==> Would copy volume " + volume.name + " to " + name);
    else
      clones.push_back({volume, name});
  }
  if (!has_any)
    return core::Error{core::Errc::not_found,
                       "There is no project " + core::quoted(source) + " with volumes to copy"};
  return clone_volumes(call, clones, job.id.text);
}

}  // namespace cli::project
