// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/edited_files.h"

#include <sys/stat.h>

#include <deque>
#include <filesystem>
#include <format>

#include "cli/contexts.h"
#include "cli/features/compose/commands.h"
#include "cli/features/compose/project/seeds.h"
#include "core/base/digests/digest.h"
#include "core/features/compose/job_notes.h"
#include "core/features/compose/read/print.h"

namespace cli::compose {
namespace {

using core::model::Revisions;

// The entries of a folder that are looked at, nearest to its top first. More would delay each `exec`.
constexpr std::size_t kEntriesStamped = 20000;

// A comparison reads and sends all files. So its result is kept until a file or the job changes.
struct CachedComparison {
  std::string stamp;
  Revisions revisions;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stamp", &CachedComparison::stamp);
    visit("Revisions", &CachedComparison::revisions);
  }
};

// Empty if the user has no home.
std::string comparison_path(const Call& call, const Stack& stack) {
  auto cache = call.context.env("XDG_CACHE_HOME");
  if (const auto home = call.context.env("HOME"); cache.empty() && !home.empty()) cache = home + "/.cache";
  const auto key = core::digest({stack.files->directory, "\n", stack.name, "\n", call.api.name_space()});
  return cache.empty() ? "" : cache + "/nomad/mounts/" + core::to_hex(key);
}

core::Digest stamp_path(core::Digest stamp, const std::string& root) {
  std::size_t seen = 1;
  for (std::deque<std::string> open{root}; !open.empty(); open.pop_front()) {
    const auto& path = open.front();
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) continue;
    stamp = core::chain(stamp, {std::format("{} {} {}.{} {}", info.st_ino, info.st_size, info.st_ctim.tv_sec,
                                            info.st_ctim.tv_nsec, path)});
    if (!S_ISDIR(info.st_mode)) continue;
    std::error_code problem;
    for (std::filesystem::directory_iterator entry(path, problem), end;
         !problem && entry != end && seen++ < kEntriesStamped; entry.increment(problem))
      open.push_back(entry->path().string());
  }
  return stamp;
}

std::string stamp_of_mounts(const Stack& stack) {
  const auto project = core::compose::only_mounts(*stack.files, *stack.job);
  auto stamp = core::digest({core::compose::node_json(project.root["services"]),
                             core::to_json(core::compose::path_revisions(*stack.job))});
  for (const auto& path : core::compose::local_paths(project)) stamp = stamp_path(stamp, path);
  return core::to_hex(stamp);
}

core::Result<Revisions> local_revisions(const Call& call, const Stack& stack) {
  const auto path = comparison_path(call, stack), stamp = stamp_of_mounts(stack);
  if (const auto text = read_file(path); text.ok())
    if (auto cached = core::from_json<CachedComparison>(*text); cached.ok() && cached->stamp == stamp)
      return std::move(cached->revisions);
  TRY(auto local, compare_mounts(call, stack));
  if (!path.empty()) {
    std::error_code ignored;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
    (void)write_whole(path, core::to_json(CachedComparison{stamp, local.revisions}), 0600);
  }
  return std::move(local.revisions);
}

// The versions of the job that the service's containers run. For a service without one, the registered job.
core::Result<std::vector<core::model::Job>> versions_in_use(const Call& call, const core::model::Job& job,
                                                            const std::vector<Container>& containers,
                                                            const std::string& service) {
  std::vector<core::model::Job> out;
  std::set<std::uint64_t> seen;
  for (const auto& one : containers) {
    if (one.service != service || one.alloc.terminal() || !seen.insert(one.alloc.job_version).second)
      continue;
    if (one.alloc.job_version == job.version) {
      out.push_back(job);
      continue;
    }
    TRY(const auto reply,
        call.get("Error querying allocation", "/v1/allocation/" + path_id(one.alloc.id.text)));
    TRY(out.emplace_back(), core::model::job_from_api(reply.body.root().find("Job").value));
  }
  if (out.empty()) out.push_back(job);
  return out;
}

std::string edited_warning(const Call& call, const Stack& stack, const std::string& service,
                           const core::model::Attach& use) {
  // A container that an update has not reached must be replaced.
  const bool syncs = core::model::base_revision(core::compose::path_revisions(*stack.job)[use.name]) ==
                         core::model::base_revision(use.revision) &&
                     core::compose::replaced_for(*stack.job, use.name).empty();
  const bool flags =
      call.has("file") || call.has("project-name") || call.has("project-directory") || call.has("env-file");
  return std::format("{} differs from what {} has at {}. {}'nomad compose up {}' {}{}", use.name, service,
                     use.destination,
                     syncs ? "'nomad compose sync " + service + "' delivers it to the same container; " : "",
                     service, syncs ? "replaces the container" : "delivers it in a new container",
                     flags ? ". Give the same flags for the project" : "");
}

core::Status check_edited_files(const Call& call, const Stack& stack, const Names& services) {
  TRY(const auto local, local_revisions(call, stack));
  TRY(const auto containers, containers_of(call, stack.name));
  Names warnings;
  for (const auto& service : services) {
    TRY(const auto versions, versions_in_use(call, *stack.job, containers, service));
    for (const auto& version : versions)
      for (const auto& group : version.groups)
        if (const auto task = std::ranges::find(group.tasks, service, &core::model::Task::name);
            task != group.tasks.end())
          for (const auto& use : core::compose::edited_mounts(*task, local))
            warnings.insert(edited_warning(call, stack, service, use));
  }
  print_warnings(call, {warnings.begin(), warnings.end()});
  return core::ok_status();
}

// The registered job, with the local contents of the paths that it mounts.
core::Result<core::compose::Translation> read_mounts(const Call& call, const Stack& stack) {
  const core::compose::ProjectImages images{.known = {},
                                            .legacy = core::compose::images_in(&*stack.job).legacy};
  TRY(auto out,
      project::job_of(call, core::compose::only_mounts(*stack.files, *stack.job), true, {}, images));
  out.job = *stack.job;
  const auto registered = core::compose::path_revisions(out.job);
  std::erase_if(out.attachments, [&](const auto& content) { return !registered.contains(content.first); });
  return out;
}

std::string new_value_of(const core::model::ObjectDiff& object, std::string_view field) {
  const auto found = std::ranges::find(object.members, field, &core::model::FieldDiff::name);
  return found == object.members.end() ? "" : found->now;
}

}  // namespace

Revisions planned_revisions(const core::model::Job& job, const core::model::JobDiff& diff) {
  auto out = core::compose::path_revisions(job);
  for (const auto& group : diff.groups)
    for (const auto& task : group.tasks)
      for (const auto& object : task.objects)
        if (const auto known = out.find(new_value_of(object, "Name"));
            object.name == "Attach" && known != out.end())
          known->second = new_value_of(object, "Revision");
  return out;
}

core::Status check_merge(const Call& call, const Stack& stack,
                         const core::model::AttachmentContents& chosen) {
  TRY(auto mounts, read_mounts(call, stack));
  std::erase_if(mounts.attachments, [&](const auto& content) { return !chosen.contains(content.first); });
  TRY(project::settle_seeds(call, mounts, {}));
  return core::ok_status();
}

core::Result<LocalMounts> compare_mounts(const Call& call, const Stack& stack) {
  constexpr auto kFailing = "Error comparing the mounted files";
  // A token that may only plan is told that every file has changed. This route refuses such a token.
  TRY(call.put(kFailing, "/v1/images/attachment-secret", "{}"));
  TRY(auto mounts, read_mounts(call, stack));
  // Data is no edit, and is never delivered.
  TRY(project::settle_seeds(call, mounts, {.refuses = false, .is_silent = true}));
  ReadJob file;
  file.job = *stack.job;
  file.attached = std::move(mounts.attachments);
  TRY(const auto reply, project::plan_of(call, file));
  TRY(const auto plan, call.shown<project::Planned>(kFailing, reply.body.root()));
  if (plan.job_modify_index != file.job.job_modify_index)
    return core::Error{core::Errc::conflict, "The project has changed meanwhile. Try again."};
  auto revisions = planned_revisions(file.job, plan.diff.value_or(core::model::JobDiff()));
  std::erase_if(revisions, [&](const auto& one) { return !file.attached.contains(one.first); });
  return LocalMounts{std::move(file.attached), std::move(revisions)};
}

void warn_of_edited_files(const Call& call, const Stack& stack, const Names& services) {
  // The advice would give a project from git the values of this folder.
  if (!stack.files || !stack.job || !core::compose::deployed_commit(*stack.job).empty()) return;
  Names mounting;
  for (const auto& group : stack.job->groups)
    for (const auto& task : group.tasks)
      if (services.contains(task.name) &&
          std::ranges::any_of(task.attachments, core::compose::is_mounted_path))
        mounting.insert(task.name);
  if (mounting.empty()) return;
  // One file that cannot be read hides the edits of all others. A token that may not compare hears nothing.
  if (const auto checked = check_edited_files(call, stack, mounting);
      !checked.ok() && checked.error().code != core::Errc::denied)
    print_warnings(call,
                   {"cannot tell whether mounted files were edited, so the containers may have older ones: " +
                    checked.error().detail});
}

}  // namespace cli::compose
