// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/folder_uploads.h"

#include <algorithm>

namespace core::compose {
namespace {

bool changes_files(const model::SeedPlan& plan) {
  return !plan.write.empty() || !plan.remove.empty() || !plan.set_mode.empty() || !plan.conflicts.empty();
}

FolderUpload without_content(const FolderState& state) {
  return state.revision.empty() ? FolderUpload::none : FolderUpload::stored;
}

}  // namespace

bool is_seeded_with_registered(const FolderState& state) {
  const auto& current = state.plan.revisions;
  const bool is_unknown = std::ranges::count(current, "") > 0;
  return !state.revision.empty() &&
         (std::ranges::count(current, state.revision) > 0 || (is_unknown && state.is_stable));
}

FolderUpload choose_upload(const FolderState& state) {
  const auto& plan = state.plan;
  if (state.is_file) return plan.data.empty() ? FolderUpload::all : without_content(state);
  const bool is_unchanged = state.matches_base || (!plan.changes_source && plan.conflicts.empty());
  if (is_unchanged && is_seeded_with_registered(state)) return FolderUpload::stored;
  // The servers compare it with the stored content.
  if (state.matches_base && !state.revision.empty()) return FolderUpload::all;
  const bool is_needless = state.is_one_off || (state.runs_without_it && !state.has_source);
  return is_needless && !changes_files(plan) ? FolderUpload::none : FolderUpload::source;
}

void accept_deletions(const std::set<std::string>& deleted, model::SeedPlan& plan) {
  const auto is_deleted = [&](const std::string& path) { return deleted.contains(path); };
  std::ranges::copy_if(plan.kept, std::back_inserter(plan.remove), is_deleted);
  std::ranges::sort(plan.remove);
  plan.remove.erase(std::ranges::unique(plan.remove).begin(), plan.remove.end());
  plan.changes_source |= std::erase_if(plan.kept, is_deleted) > 0;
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
