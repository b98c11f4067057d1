// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/release_files.h"

#include <algorithm>
#include <filesystem>
#include <format>

#include "cli/features/compose/project/git_files.h"
#include "core/features/compose/job_notes.h"
#include "core/features/compose/read/scalars.h"

namespace cli::project {
namespace {

// Other paths stay, such as that of a Compose file that the user has written for this command.
void move_to_checkout(const std::string& clone, const std::string& checkout, const std::string& directory,
                      std::string& path) {
  if (path.empty() || path == "-") return;
  path = core::compose::joined_path(directory, path);
  std::error_code ignored;
  const auto real = std::filesystem::weakly_canonical(path, ignored).string();
  if (!(real + "/").starts_with(clone + "/")) return;
  if (auto moved = checkout + real.substr(clone.size()); std::filesystem::exists(moved, ignored))
    path = std::move(moved);
}

}  // namespace

core::Result<std::optional<FollowedSettings>> followed_settings(
    const Call& call, const std::string& project, const std::optional<core::model::Job>& registered) {
  std::optional<FollowedSettings> out;
  if (registered && core::compose::deployed_commit(*registered).empty()) return out;
  const auto reply = call.api.get("/v1/git/repository/" + path_id(project));
  // Without a job nothing is at stake.
  if (!reply.ok() && (!registered || reply.error().code == core::Errc::not_found)) return out;
  if (!reply.ok()) return core::within("Error querying the project's repository", reply.error());
  TRY(core::decode(reply->body.root().find("Source").value.find("Settings").value, out));
  if (out && out->ns != call.api.name_space()) out.reset();
  return out;
}

core::Status ReleaseFiles::open(const Call& call, const std::vector<std::string>& passed,
                                core::compose::ReadOptions& options, const core::compose::Files& files) {
  const auto demand = core::compose::stored_demand(options, files);
  const auto project = demand.ok() ? demand->project : options.name;
  if (project.empty()) return core::ok_status();  // read_project() reports why
  TRY(const auto job, registered_job(call, project));
  TRY(const auto settings, followed_settings(call, project, job));
  is_from_git_ = settings.has_value();
  if (!settings) return core::ok_status();
  if (!job)
    return core::Error{core::Errc::conflict,
                       "Project " + core::quoted(project) +
                           " is deployed from git, and has no release yet. See: nomad git status " + project};
  TRY(scratch_.make(call.context));
  const auto commit = core::compose::deployed_commit(*job);
  const auto directory = options.working_directory, checkout = scratch_.file("checkout");
  const auto clone = git_line(demand.ok() ? demand->directory : directory, {"rev-parse", "--show-toplevel"});
  if (!clone.empty()) {
    git_line(clone, {"clone", "-q", "--shared", "--no-checkout", ".", checkout});
    git_line(checkout, {"--git-dir=.git", "--work-tree=.", "checkout", "-q", "--detach", commit, "--"});
  }
  const auto id = git_line(checkout, {"rev-parse", "HEAD"});
  if (!id.starts_with(commit) || git_line(checkout, {"ls-files"}).empty())
    return core::Error{
        core::Errc::conflict,
        std::format("Project {} is deployed from git, so this command takes the files of its commit {}. "
                    "Run it in a clone that has that commit, after 'git fetch' or 'git fetch --unshallow'.",
                    core::quoted(project), commit)};
  for (auto& file : options.env_files) file = core::compose::joined_path(directory, file);
  for (auto& file : options.files) move_to_checkout(clone, checkout, directory, file);
  move_to_checkout(clone, checkout, directory, options.project_directory);
  if (options.files.empty()) options.files = settings->files;
  options.working_directory = checkout;
  std::erase_if(options.environment, [&](const auto& variable) {
    return variable.first != "COMPOSE_PROFILES" && std::ranges::count(passed, variable.first) == 0;
  });
  options.environment.insert({{"GIT_COMMIT", id}, {"GIT_BRANCH", settings->branch}});
  options.name = project;
  options.stored_first = options.env_files.empty();
  return core::ok_status();
}

core::Status check_stored_values_apply(const core::compose::ReadOptions& options,
                                       const core::compose::Project& project) {
  if (!options.env_files.empty()) return core::ok_status();
  for (const auto& [name, stored] : options.stored)
    if (const auto own = project.variables.find(name); own != project.variables.end() &&
                                                       own->second.source != core::compose::Source::shell &&
                                                       own->second.value != stored)
      return core::Error{
          core::Errc::conflict,
          std::format(
              "{0} has another value for {1} than the cluster stores for project {2}. To use the stored "
              "values, move that file aside. To use the file, add --env-file {0}",
              own->second.file, name, core::quoted(project.name))};
  return core::ok_status();
}

}  // namespace cli::project
