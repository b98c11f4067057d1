// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/folder_uploads.h"

#include <algorithm>

namespace core::compose {
namespace {

using model::SeedTrait;

bool changes_files(const model::SeedPlan& plan) {
  return !plan.write.empty() || !plan.remove.empty() || !plan.set_mode.empty() || !plan.conflicts.empty();
}

FolderUpload without_content(const FolderState& state) {
  return state.revision.empty() ? FolderUpload::none : FolderUpload::stored;
}

}  // namespace

bool is_seeded_with_registered(const FolderState& state) {
  const auto& current = state.plan.revisions;
  const bool is_unknown = !state.plan.knows_data || std::ranges::count(current, "") > 0;
  return !state.revision.empty() &&
         (std::ranges::count(current, state.revision) > 0 || (is_unknown && state.is_stable));
}

FolderUpload choose_upload(const FolderState& state) {
  const auto& plan = state.plan;
  if (!plan.knows_data) {
    if (plan.changed_data.empty() && plan.kept.empty()) return FolderUpload::all;
    return changes_files(plan) ? FolderUpload::unsafe : without_content(state);
  }
  if (state.is_file) return plan.data.empty() ? FolderUpload::all : without_content(state);
  const bool is_unchanged = state.matches_base || (!plan.changes_source && plan.conflicts.empty());
  if (is_unchanged && is_seeded_with_registered(state)) return FolderUpload::stored;
  // The servers compare it with the stored content.
  if (state.matches_base && !state.revision.empty()) return FolderUpload::all;
  const bool is_needless = state.is_one_off || (state.runs_without_it && !state.has_source);
  return is_needless && !changes_files(plan) ? FolderUpload::none : FolderUpload::source;
}

void sort_old_plan(const model::Seed& seed, model::SeedPlan& plan) {
  const auto traits_at = [&](const std::string& path) {
    const auto found = seed.traits.find(path);
    return found == seed.traits.end() ? 0 : found->second;
  };
  // Such a node tells of a task's writes only by a conflict.
  const bool is_written = std::ranges::any_of(
      plan.conflicts, [&](const std::string& path) { return (traits_at(path) & SeedTrait::kIgnored) != 0; });
  const auto is_data = [&](const std::string& path) {
    const auto traits = traits_at(path);
    const bool is_ignored = (traits & (SeedTrait::kIgnored | SeedTrait::kProgram)) == SeedTrait::kIgnored;
    return (traits & SeedTrait::kDeclaredSource) == 0 &&
           ((traits & (SeedTrait::kDeclaredData | SeedTrait::kDatabase)) != 0 || (is_written && is_ignored));
  };
  for (auto* paths : {&plan.write, &plan.conflicts, &plan.set_mode}) {
    std::ranges::copy_if(*paths, std::back_inserter(plan.changed_data), is_data);
    std::erase_if(*paths, is_data);
  }
  std::ranges::sort(plan.changed_data);
  plan.kept = std::exchange(plan.remove, {});
}

void accept_deletions(const std::set<std::string>& deleted, model::SeedPlan& plan) {
  const auto has_below = [](const auto& paths, const std::string& folder) {
    const auto below = paths.lower_bound(folder + "/");
    return below != paths.end() && below->starts_with(folder + "/");
  };
  // A node of release 0.5 also names the folders, which go with their last file.
  std::set<std::string> kept, removed(plan.remove.begin(), plan.remove.end());
  for (auto path = plan.kept.rbegin(); path != plan.kept.rend(); ++path) {
    const bool goes = !has_below(kept, *path) && (deleted.contains(*path) || has_below(removed, *path));
    (goes ? removed : kept).insert(*path);
    plan.changes_source |= goes;
  }
  plan.kept.assign(kept.begin(), kept.end());
  plan.remove.assign(removed.begin(), removed.end());
}

const model::Task* task_named(const model::Job& job, const std::string& name) {
  for (const auto& group : job.groups)
    if (const auto found = std::ranges::find(group.tasks, name, &model::Task::name);
        found != group.tasks.end())
      return &*found;
  return nullptr;
}

std::set<std::string> covered_folders(const model::Job& job, const std::string& name) {
  std::optional<std::set<std::string>> all;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments) {
        if (use.name != name) continue;
        if (seeded_mount(task, use) != nullptr) return {};
        std::set<std::string> covered;
        for (const auto& mount : task.volume_mounts)
          if (mount.destination.starts_with(use.destination + "/"))
            covered.insert(mount.destination.substr(use.destination.size() + 1));
        if (all) std::erase_if(covered, [&](const std::string& path) { return !all->contains(path); });
        all = std::move(covered);
      }
  return all.value_or(std::set<std::string>());
}

void keep_attach_blocks(const model::Job& registered, const std::string& name, model::Job& next) {
  for (auto& group : next.groups)
    for (auto& task : group.tasks) {
      const auto* old = task_named(registered, task.name);
      // A changed `user` is an edit of the project, and its block goes with it.
      if (old == nullptr || old->user != task.user) continue;
      for (auto& use : task.attachments)
        for (const auto& before : old->attachments)
          if (use.name == name && before.name == name && before.destination == use.destination)
            std::tie(use.uid, use.gid) = std::tie(before.uid, before.gid);
    }
}

void restore_attach_block(const model::Task& registered, const model::Attach& use, model::Task& next) {
  const auto place = std::ranges::find(registered.attachments, use) - registered.attachments.begin();
  next.attachments.insert(next.attachments.begin() + std::min(place, std::ssize(next.attachments)), use);
}

void keep_volume_parameters(const model::Job& registered, const std::string& volume, model::Job& next) {
  for (auto& group : next.groups) {
    const auto* old = registered.group(group.name);
    if (old == nullptr || !old->volumes.contains(volume) || !group.volumes.contains(volume)) continue;
    const auto& before = old->volumes.at(volume).create;
    if (auto& create = group.volumes.at(volume).create; create && before)
      create->parameters = before->parameters;
  }
}

}  // namespace core::compose
