// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/alloc_data.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

#include "agent/client/posix.h"
#include "core/base/limits.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using net::uv::Descriptor;

DataEntry entry_of(std::string path, const struct stat& info) {
  return {.path = std::move(path),
          .mode = info.st_mode,
          .uid = info.st_uid,
          .gid = info.st_gid,
          .size = S_ISREG(info.st_mode) ? static_cast<std::uint64_t>(info.st_size) : 0,
          .modified = core::WallTime{info.st_mtim.tv_sec * 1'000'000'000 + info.st_mtim.tv_nsec},
          .target = {}};
}

std::string target_of(int directory, const std::string& name) {
  std::string target(PATH_MAX, '\0');
  const auto n = ::readlinkat(directory, name.c_str(), target.data(), target.size());
  target.resize(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
  return target;
}

Status list_inside(const Descriptor& directory, const std::string& path, int depth,
                   std::vector<DataEntry>& out) {
  if (depth > core::limits::kMigratedDepthMax) return Error{Errc::too_large, path + " is nested too deeply"};
  for (const auto& name : paths::list(directory.number())) {
    struct stat info {};
    if (::fstatat(directory.number(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) continue;
    if (!S_ISDIR(info.st_mode) && !S_ISREG(info.st_mode) && !S_ISLNK(info.st_mode)) continue;
    if (out.size() >= core::limits::kMigratedEntriesMax)
      return Error{Errc::too_large, "the allocation's data is too large to migrate: it has more than " +
                                        std::to_string(core::limits::kMigratedEntriesMax) + " files"};
    out.push_back(entry_of(path + "/" + name, info));
    if (S_ISLNK(info.st_mode)) out.back().target = target_of(directory.number(), name);
    if (!S_ISDIR(info.st_mode)) continue;
    TRY(const auto inside, paths::find_directory(directory.number(), name));
    TRY(list_inside(inside, path + "/" + name, depth + 1, out));
  }
  return core::ok_status();
}

}  // namespace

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

bool is_data(const std::vector<std::string>& roots, std::string_view path) {
  if ((std::string(path) + "/").find("/../") != std::string::npos) return false;
  return std::any_of(roots.begin(), roots.end(), [&](const std::string& root) {
    return path == root || (path.starts_with(root) && path[root.size()] == '/');
  });
}

Result<DataList> list_data(const AllocDir& dir, const std::vector<std::string>& roots) {
  DataList list;
  TRY(const auto alloc, paths::open_root(dir.path()));
  for (const auto& root : roots) {
    const auto directory = paths::find_directory(alloc.number(), root);
    if (directory.ok()) TRY(list_inside(*directory, root, 0, list.entries));
  }
  return list;
}

Result<core::Bytes> read_data(const AllocDir& dir, const std::string& path, std::uint64_t offset) {
  TRY(const auto root, paths::open_root(dir.path()));
  TRY(const auto file, paths::open_file(root.number(), path, O_RDONLY));
  core::Bytes piece(kDataPieceBytes, '\0');
  const auto n = ::pread(file.number(), piece.data(), piece.size(), static_cast<off_t>(offset));
  if (n < 0) return posix::failure("read " + path);
  piece.resize(static_cast<std::size_t>(n));
  return piece;
}

}  // namespace agent::client
