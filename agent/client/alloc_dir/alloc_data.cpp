// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/alloc_data.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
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

struct DataPlace {
  Descriptor parent{-1};
  std::string name;
};
Result<DataPlace> place_of(const AllocDir& dir, const std::string& path) {
  const auto slash = path.rfind('/');
  if (slash == std::string::npos || slash + 1 == path.size())
    return Error{Errc::invalid, "cannot migrate the allocation's data: no destination for " + path};
  TRY(const auto root, paths::open_root(dir.path()));
  DataPlace place;
  place.name = path.substr(slash + 1);
  if (place.name == "." || place.name == "..")
    return Error{Errc::invalid, "cannot migrate the allocation's data: no destination for " + path};
  TRY(place.parent, paths::find_directory(root.number(), path.substr(0, slash)));
  return place;
}

Status own(int fd, const DataEntry& entry) {
  paths::Owner owner{.mode = entry.mode, .uid = {}, .gid = {}};
  if (::geteuid() == 0) owner.uid = entry.uid, owner.gid = entry.gid;
  return paths::set_owner(fd, owner, entry.path);
}

}  // namespace

std::vector<std::string> data_roots(const core::model::Allocation& alloc) {
  std::vector<std::string> roots{"alloc/data"};
  if (const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr)
    for (const auto& task : group->tasks) roots.push_back(task.name + "/local");
  return roots;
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

Status make_data(const AllocDir& dir, const DataEntry& entry) {
  TRY(const auto place, place_of(dir, entry.path));
  const int parent = place.parent.number();
  if (S_ISLNK(entry.mode)) {  // the agent never follows links
    if (::symlinkat(entry.target.c_str(), parent, place.name.c_str()) != 0)
      return posix::failure("link " + entry.path);
    return core::ok_status();
  }
  const bool directory = S_ISDIR(entry.mode);
  if (directory && ::mkdirat(parent, place.name.c_str(), 0700) != 0)
    return posix::failure("mkdir " + entry.path);
  TRY(const auto made,
      directory ? paths::find_directory(parent, place.name) : paths::create_file(parent, place.name, 0600));
  return own(made.number(), entry);
}

Status write_data(const AllocDir& dir, const std::string& path, std::uint64_t offset, core::ByteView piece) {
  TRY(const auto root, paths::open_root(dir.path()));
  TRY(const auto file, paths::open_file(root.number(), path, O_WRONLY));
  while (!piece.empty()) {
    const auto n = ::pwrite(file.number(), piece.data(), piece.size(), static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return posix::failure("write " + path);
    offset += static_cast<std::uint64_t>(n);
    piece.remove_prefix(static_cast<std::size_t>(n));
  }
  return core::ok_status();
}

// One call for the file system costs far less than one for each of many small files.
Status finish_data(const AllocDir& dir, const DataList& list) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  for (const auto& entry : list.entries) {
    TRY(const auto place, place_of(dir, entry.path));
    const timespec times[] = {{0, UTIME_OMIT}, {entry.modified.ns / kSecond, entry.modified.ns % kSecond}};
    (void)::utimensat(place.parent.number(), place.name.c_str(), times, AT_SYMLINK_NOFOLLOW);
  }
  const Descriptor root(::open(dir.path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (root.number() < 0 || ::syncfs(root.number()) != 0) return posix::failure("sync " + dir.path());
  return core::ok_status();
}

}  // namespace agent::client
