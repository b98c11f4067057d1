// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/covered_files.h"

#include <filesystem>

#include "cli/features/compose/project/project.h"
#include "cli/features/compose/project/requests.h"
#include "cli/features/compose/project/uploads.h"
#include "core/features/compose/decisions/folder_uploads.h"

namespace cli::project {

core::Status leave_out_covered(const Call& call, core::compose::Translation& next) {
  std::map<std::string, LocalTree> trees;  // by the name of the attachment
  for (const auto& [name, folder] : next.folders) {
    const auto covered = core::compose::covered_folders(next.job, name);
    const auto content = next.attachments.find(name);
    if (covered.empty() || content == next.attachments.end()) continue;
    std::error_code ignored;
    LocalTree tree{std::filesystem::canonical(folder.path, ignored).string()};
    TRY(tree.files, files_of(content->second));
    const auto is_covered = [&](const core::model::ListedFile& file) {
      return std::ranges::any_of(covered, [&](const auto& one) { return file.path.starts_with(one + "/"); });
    };
    if (std::erase_if(tree.files, is_covered) == 0) continue;
    if (!core::model::is_large(content->second))
      for (const auto& file : content->second)
        if (!file.folder) tree.in_memory[file.path] = file.data;
    trees.emplace(name, std::move(tree));
  }
  if (trees.empty()) return core::ok_status();
  TRY(const auto reply, plan_of(call, as_job_file(call, next)));
  TRY(const auto plan, call.shown<Planned>("Error during plan", reply.body.root()));
  if (plan.diff && plan.diff->type == core::model::DiffType::none) return core::ok_status();
  for (auto& [name, tree] : trees) TRY(attach_tree(call, next.job, name, std::move(tree), next.attachments));
  return core::ok_status();
}

}  // namespace cli::project
