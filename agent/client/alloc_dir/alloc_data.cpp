// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/alloc_data.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

#include "agent/client/posix.h"

namespace agent::client {

std::vector<std::string> data_roots(const core::model::Allocation& alloc) {
  std::vector<std::string> roots{"alloc/data"};
  if (const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr)
    for (const auto& task : group->tasks) roots.push_back(task.name + "/local");
  return roots;
}

bool has_data(const AllocDir& dir, const std::vector<std::string>& roots) {
  const auto alloc = paths::open_root(dir.path());
  if (!alloc.ok()) return alloc.error().code != core::Errc::not_found;
  return std::ranges::any_of(roots, [&](const std::string& root) {
    const auto directory = paths::find_directory(alloc->number(), root);
    return directory.ok() &&
           std::ranges::any_of(paths::list(directory->number()), [&](const std::string& name) {
             struct stat info {};
             return ::fstatat(directory->number(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0 &&
                    (S_ISDIR(info.st_mode) || S_ISREG(info.st_mode) || S_ISLNK(info.st_mode));
           });
  });
}

}  // namespace agent::client
