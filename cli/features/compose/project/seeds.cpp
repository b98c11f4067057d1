// SPDX-License-Identifier: MPL-2.0
// Compares the project's writable files with the volumes that they seed.
#include <fmt/format.h>
#include "cli/features/compose/project/project.h"
#include "cli/features/compose/project/requests.h"
#include "cli/features/compose/project/uploads.h"
#include "core/model/volume/seeding.h"

namespace cli::project {
namespace {

constexpr std::size_t kSeedPathsShown = 10;

class SeedCheck {
 public:
  SeedCheck(const Call& call, const ReadJob& file) : call_(call), file_(file) {}

  core::Status add(const core::model::Task& task, const core::model::Attach& use) {
    const auto* mount = seeded_mount(task, use);
    if (mount == nullptr || !file_.attached.contains(use.name) || !seen_.insert(use.name).second)
      return core::ok_status();
    TRY(const auto volumes, host_volumes(call_));
    TRY(const auto files, files_of(file_.attached.at(use.name)));
    const auto seed = core::model::seed_of(mount->volume, mount->subpath, files);
    const auto list = [&](const std::vector<std::string>& paths) {
      const auto scope = core::model::seed_path(seed.subpath, "").size();
      std::string out;
      for (std::size_t i = 0; i < std::min(paths.size(), kSeedPathsShown); ++i)
        out += "\n  " + task.name + ":" + use.destination + paths[i].substr(std::min(scope, paths[i].size()));
      return paths.size() > kSeedPathsShown
                 ? fmt::format("{}\n  and {} more", out, paths.size() - kSeedPathsShown)
                 : out;
    };
    for (const auto& volume : volumes) {
      if (volume.name != seed.volume) continue;
      const auto plan = preview(seed, volume.node);
      if (!plan.ok())
        call_.err("Warning: " + plan.error().detail + ". Files that a service has changed stay as they are");
      if (!plan.ok()) continue;
      std::vector<std::string> plain;
      std::ranges::set_difference(plan->conflicts, plan->databases, std::back_inserter(plain));
      conflicts += list(plain);
      databases += list(plan->databases);
      if (!plan->databases.empty())
        deletions += "\n  nomad volume delete -type host " + volume.id + "    # " + volume.name;
      (plan->uses_trash ? removals : final_removals) += list(plan->remove);
      if (!plan->write.empty() || !plan->remove.empty()) outdated.insert(task.name);
    }
    return core::ok_status();
  }

  std::string conflicts, databases, removals, final_removals;
  std::string deletions;  // the commands for the volumes of `databases`
  std::set<std::string> outdated;

 private:
  core::Result<core::model::SeedPlan> preview(const core::model::Seed& seed, const std::string& node) const {
    const auto failing = "cannot compare the files of volume " + seed.volume;
    core::model::SeedPlan all;
    const auto merge = [](std::vector<std::string>& into, const std::vector<std::string>& more) {
      std::vector<std::string> both;
      std::ranges::set_union(into, more, std::back_inserter(both));
      into = std::move(both);
    };
    for (const auto& part : core::model::split_seed(seed)) {
      TRY(const auto reply,
          call_.put(failing, "/v1/client/volume/seed", core::to_json(part), {{"node_id", node}}));
      TRY(const auto plan, call_.shown<core::model::SeedPlan>(failing, reply.body.root()));
      merge(all.write, plan.write);
      merge(all.remove, plan.remove);
      merge(all.conflicts, plan.conflicts);
      merge(all.databases, plan.databases);
      all.uses_trash = plan.uses_trash;
    }
    return all;
  }

  const Call& call_;
  const ReadJob& file_;
  std::set<std::string> seen_;
};

}  // namespace

core::Result<std::set<std::string>> check_seeds(const Call& call, const ReadJob& file) {
  SeedCheck check(call, file);
  for (const auto& group : file.job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments)
        if (group.count != 0) TRY(check.add(task, use));
  std::string refusal;
  if (!check.conflicts.empty())
    refusal += "These files were changed both here and by a service:" + check.conflicts +
               "\nTo keep the service's version, remove yours, or run: nomad compose cp SERVICE:PATH FILE"
               "\nTo keep yours, or one that you have merged, run: nomad compose cp FILE SERVICE:PATH\n";
  // A copy of single files, in either direction, would mix the two databases.
  if (!check.databases.empty())
    refusal += "Your copies of these files do not fit a database that a service has changed or has open:" +
               check.databases +
               "\nTo keep the service's database, move yours out of the project."
               "\nTo begin anew with only your files, move all data of the volume to the trash:\n  nomad "
               "compose down" +
               check.deletions + "\n";
  if (!refusal.empty()) return core::Error{core::Errc::conflict, refusal + "Nothing was changed."};
  if (!check.removals.empty())
    call.err(fmt::format(
        "Warning: the project no longer has these files, so they go from their volumes to the trash. "
        "'nomad volume trash' lists them for a week, as VOLUME{}:{}",
        core::model::kSupersededEnding, check.removals));
  if (!check.final_removals.empty())
    call.err(
        "Warning: the project no longer has these files, so they are deleted from their volumes. Their node "
        "has "
        "release 0.5, which does not keep them in the trash:" +
        check.final_removals);
  return check.outdated;
}

}  // namespace cli::project
