// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/place.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "agent/client/posix.h"
#include "core/base/limits.h"

namespace agent::client {
namespace {

std::string base_name(const std::string& path) { return path.substr(path.rfind('/') + 1); }

std::string without(std::string_view path, const std::string& directory) {
  return std::string(path.substr(std::min(directory.size() + 1, path.size())));
}

// A file with several names may be another user's.
bool has_one_name(int file) {
  struct stat info {};
  return ::fstat(file, &info) == 0 && info.st_nlink == 1;
}

}  // namespace

core::Result<Place> place_of(std::string_view path, const TaskDirs& dirs) {
  const auto escapes = [&] {
    return core::Error{core::Errc::denied, "path escapes the allocation directory: " + std::string(path)};
  };
  const auto task = base_name(dirs.task), shared = base_name(dirs.shared);
  std::string rest(path);
  std::vector<std::string> parts{task};
  if (path == dirs.shared || path.starts_with(dirs.shared + "/"))
    parts = {shared}, rest = without(path, dirs.shared);
  else if (path == dirs.task || path.starts_with(dirs.task + "/"))
    rest = without(path, dirs.task);
  for (std::size_t begin = 0; begin <= rest.size();) {
    const auto end = std::min(rest.find('/', begin), rest.size());
    auto part = rest.substr(begin, end - begin);
    begin = end + 1;
    if (part.empty() || part == ".") continue;
    if (part != "..")
      parts.push_back(std::move(part));
    else if (parts.empty())
      return escapes();
    else
      parts.pop_back();
  }
  // In a task's own root the shared directory is inside the task's directory.
  if (parts.size() > 2 && parts[0] == task && parts[1] == shared) parts.erase(parts.begin());
  if (parts.size() < 2 || (parts[0] != task && parts[0] != shared)) return escapes();
  Place out{.root = dirs.alloc(), .path = {}};
  for (const auto& part : parts) out.path += (out.path.empty() ? "" : "/") + part;
  return out;
}

core::Result<std::string> read_from(const Place& place) {
  TRY(const auto found, paths::find(place));
  TRY(const auto file, paths::open_found(found.number(), O_RDONLY, place.path));
  return paths::read_all(file.number(), core::limits::kTemplateBytesMax, place.path);
}

core::Result<core::WallTime> written_at(const Place& place) {
  TRY(const auto file, paths::find(place));
  struct stat info {};
  if (::fstat(file.number(), &info) != 0) return posix::failure("stat " + place.path);
  return core::WallTime{info.st_mtim.tv_sec * std::int64_t{1'000'000'000} + info.st_mtim.tv_nsec};
}

core::Result<bool> write_to(const Place& place, std::string_view text, const Owner& owner) {
  TRY(const auto root, paths::open_root(place.root));
  const auto [parent, name] = paths::split_last(place.path);
  TRY(const auto directory,
      paths::make_directory(root.number(), parent,
                            {.mode = (owner.mode & S_IWOTH) != 0 ? 0777U : 0755U, .uid = {}, .gid = {}}));
  bool same = false;
  if (const auto file = paths::open_file(directory.number(), name, O_RDONLY); file.ok()) {
    const auto old = paths::read_all(file->number(), text.size(), name);
    same = old.ok() && *old == text;
    if (same && has_one_name(file->number())) {
      TRY(paths::set_owner(file->number(), owner, name));
      return false;
    }
  }
  TRY(paths::replace_file(directory.number(), name, text, owner));
  return !same;
}

}  // namespace agent::client
