// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/standby_blocks.h"

#include <algorithm>
#include <set>

#include "core/features/volumes/model/backups.h"
#include "core/model/job/properties.h"
#include "core/model/stored_record.h"

namespace core::model {
namespace {

Error no_standby_for(const DynamicHostVolume& volume, const std::string& why) {
  return {Errc::rejected, "volume " + quoted(volume.name) + " cannot get a standby: " + why};
}

Status check_may_get_standby(const DynamicHostVolume& volume, const StateView& view) {
  if (volume.standby) return ok_status();
  if (const auto why = unfit_for_standby(volume); !why.empty()) return no_standby_for(volume, why);
  const auto node = view.node(volume.node);
  const auto why = node ? unfit_for_standby(*node) : "";
  return why.empty() ? ok_status() : no_standby_for(volume, "its node " + node->name + " has " + why);
}

Error no_snapshots_for(const DynamicHostVolume& volume, const std::string& why) {
  return {Errc::rejected, "volume " + quoted(volume.name) + " cannot get snapshots: " + why};
}

Status check_may_get_snapshots(const DynamicHostVolume& volume, const StateView& view) {
  if (!volume.is_mkdir()) return no_snapshots_for(volume, "it is not of the plugin mkdir");
  const auto node = view.node(volume.node);
  const auto why = node ? unfit_for_snapshots(*node) : "";
  return why.empty() ? ok_status() : no_snapshots_for(volume, "its node " + node->name + " has " + why);
}

template <class Visit>
void each_creation(const Job& job, Visit visit) {
  for (const auto& group : job.groups)
    for (const auto& [label, request] : group.volumes)
      if (request.create) visit(group, request);
}

bool follows_job(const DynamicHostVolume& volume, const Job& job, const StateView& view) {
  return volume.created_by == job.id || passes_to(volume, job, view);
}

// A group runs only where all of its volumes are.
Status check_can_fail_over(const Job& job, const TaskGroup& group, const Volume& request) {
  auto status = ok_status();
  each_creation(job, [&](const TaskGroup& other_group, const Volume& other) {
    if (other.source == request.source && other.create->standby != request.create->standby)
      status =
          invalid("the create blocks of volume " + quoted(request.source) + " have different standby blocks");
    const auto why =
        &other_group == &group ? unfit_for_standby(volume_to_create(job, other, other.source)) : "";
    if (!why.empty())
      status = invalid("group " + quoted(group.name) + " cannot follow the standby of volume " +
                       quoted(request.source) + ": " + why);
  });
  return status;
}

}  // namespace

Status check_standby_blocks(const Job& job, const StateView& view) {
  auto status = ok_status();
  bool any = false;
  each_creation(job, [&](const TaskGroup& group, const Volume& request) {
    if (!request.create->standby || !status.ok()) return;
    any = true;
    status = check_can_fail_over(job, group, request);
  });
  if (!any) return status;
  view.each<DynamicHostVolume>([&](const DynamicHostVolume& volume) {
    const auto* creation = volume.ns == job.ns && status.ok() ? creation_of(job, volume.name) : nullptr;
    if (creation == nullptr || !creation->standby || volume.standby) return;
    if (follows_job(volume, job, view))
      status = check_may_get_standby(volume, view);
    else if (!job.ends())  // such as that of `compose run`, which may come before the project's next `up`
      status = no_standby_for(
          volume,
          "this job has not created it; put the block into " +
              (volume.created_by.empty() ? "its volume file" : "job " + quoted(volume.created_by.text)));
  });
  return status;
}

std::vector<std::string> ended_standbys(const Job& job, const StateView& view) {
  std::vector<std::string> out;
  bool creates = false;
  each_creation(job, [&](const TaskGroup&, const Volume&) { creates = true; });
  if (!creates) return out;
  view.each<DynamicHostVolume>([&](const DynamicHostVolume& volume) {
    const bool matters = (volume.standby || volume.snapshots) && volume.ns == job.ns;
    const auto* creation = matters ? creation_of(job, volume.name) : nullptr;
    if (creation == nullptr || !follows_job(volume, job, view)) return;
    if (volume.standby && !creation->standby)
      out.push_back("The standby of volume " + quoted(volume.name) +
                    " ends: this version of the job has no standby block for it.");
    if (volume.snapshots && !creation->snapshots)
      out.push_back("The snapshots of volume " + quoted(volume.name) +
                    " end: this version of the job has no snapshots block for it.");
  });
  return out;
}

Result<std::optional<StandbyPolicy>> changed_standby(const DynamicHostVolume& stored,
                                                     const std::optional<StandbyPolicy>& wanted,
                                                     const StateView& view) {
  const auto job = view.job({stored.ns, stored.created_by});
  if (job && creation_of(*job, stored.name) != nullptr) {
    if (!wanted || wanted == stored.standby) return stored.standby;
    return Error{Errc::rejected, "volume " + stored.id + " has the standby block of job " +
                                     quoted(job->id.text) + ": change it there"};
  }
  if (wanted) TRY(check_may_get_standby(stored, view));
  return wanted;
}

Status check_snapshot_blocks(const Job& job, const StateView& view) {
  bool any = false;
  each_creation(
      job, [&](const TaskGroup&, const Volume& request) { any |= request.create->snapshots.has_value(); });
  auto status = ok_status();
  if (!any) return status;
  view.each<DynamicHostVolume>([&](const DynamicHostVolume& volume) {
    const auto* creation = volume.ns == job.ns && status.ok() ? creation_of(job, volume.name) : nullptr;
    if (creation == nullptr || !creation->snapshots || volume.snapshots) return;
    if (follows_job(volume, job, view))
      status = check_may_get_snapshots(volume, view);
    else if (!job.ends())
      status = no_snapshots_for(volume, "this job has not created it");
  });
  return status;
}

Result<std::optional<SnapshotPolicy>> changed_snapshots(const DynamicHostVolume& stored,
                                                        const std::optional<SnapshotPolicy>& wanted,
                                                        const StateView& view) {
  const auto job = view.job({stored.ns, stored.created_by});
  if (job && creation_of(*job, stored.name) != nullptr) {
    if (!wanted || wanted == stored.snapshots) return stored.snapshots;
    return no_snapshots_for(stored, "it follows job " + quoted(job->id.text) + ", so put the block there");
  }
  if (wanted && !stored.snapshots) TRY(check_may_get_snapshots(stored, view));
  return wanted;
}

}  // namespace core::model
