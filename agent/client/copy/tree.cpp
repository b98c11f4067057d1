// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "agent/client/paths/entries.h"
#include "agent/client/posix.h"
#include "core/base/limits/volume_moves.h"

namespace agent::client::copy {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

Status read_attributes(const std::string& file, Entry& entry) {
  const auto size = ::llistxattr(file.c_str(), nullptr, 0);
  if (size == 0 || (size < 0 && errno == ENOTSUP)) return core::ok_status();
  std::string names(XATTR_LIST_MAX, '\0'), value(XATTR_SIZE_MAX, '\0');
  const auto listed = ::llistxattr(file.c_str(), names.data(), names.size());
  if (listed < 0) return posix::failure("list the attributes of " + entry.path);
  for (std::size_t at = 0; at < static_cast<std::size_t>(listed); at = names.find('\0', at) + 1) {
    const char* name = names.c_str() + at;
    if (is_of_host(name)) continue;
    const auto n = ::lgetxattr(file.c_str(), name, value.data(), value.size());
    if (n < 0 && errno != ENODATA) return posix::failure("read an attribute of " + entry.path);
    if (n >= 0) entry.attributes[name] = value.substr(0, static_cast<std::size_t>(n));
  }
  return core::ok_status();
}

FileTime file_time(const timespec& time) { return {time.tv_sec, static_cast<std::uint32_t>(time.tv_nsec)}; }

class TreeWalk {
 public:
  explicit TreeWalk(const Tree& tree) : is_volume_(tree.is_volume()) {}
  Listing take() { return std::move(out_); }

  Status add_content(int directory, const std::string& path, int depth) {
    if (depth > core::limits::kMigratedDepthMax)
      return Error{Errc::too_large, path + " is nested too deeply"};
    TRY(const auto names, names_in(directory, path));
    for (const auto& name : names)
      if (auto added = add(directory, name, path + "/" + name, depth + 1);
          !added.ok() && added.error().code != Errc::not_found)
        return added;
    return core::ok_status();
  }

  Status add(int parent, const std::string& name, const std::string& path, int depth) {
    struct stat info {};
    if (path.size() >= PATH_MAX)
      return Error{Errc::too_large, "a path is too long: " + path.substr(0, 200) + "..."};
    TRY(auto entry, read_entry(parent, name, path, info));
    // The device 0:0 is the whiteout of an overlay file system.
    const bool device = S_ISBLK(info.st_mode) || (S_ISCHR(info.st_mode) && info.st_rdev != 0);
    if (device && is_volume_)
      return Error{Errc::unsupported, path + " is a device file, which is not copied"};
    if (device || S_ISSOCK(info.st_mode)) return core::ok_status();
    const auto most = is_volume_ ? core::limits::kMovedEntriesMax : core::limits::kMigratedEntriesMax;
    if (out_.entries.size() >= most)
      return Error{Errc::too_large,
                   "the data is too large to copy: it has more than " + std::to_string(most) + " files"};
    if (!S_ISDIR(info.st_mode) && info.st_nlink > 1)
      if (const auto [first, fresh] = first_names_.try_emplace({info.st_dev, info.st_ino}, path); !fresh)
        entry.same_as = first->second;
    if (entry.same_as.empty()) out_.bytes += static_cast<std::uint64_t>(info.st_blocks) * 512;
    out_.entries.push_back(std::move(entry));
    if (!S_ISDIR(info.st_mode)) return core::ok_status();
    TRY(const auto inside, paths::find_directory(parent, name));
    if (is_volume_ && !paths::on_same_mount(inside.number(), parent))
      return Error{Errc::unsupported, path + " is a mount point, which is not copied"};
    return add_content(inside.number(), path, depth);
  }

 private:
  bool is_volume_;
  Listing out_;
  std::map<std::pair<dev_t, ino_t>, std::string> first_names_;
};

}  // namespace

bool is_of_host(std::string_view attribute) {
  return attribute == "security.selinux" || attribute == "security.ima" || attribute == "security.evm";
}

Result<Entry> read_entry(int parent, const std::string& name, std::string path, struct stat& info) {
  if (::fstatat(parent, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) return posix::failure("stat " + path);
  Entry entry;
  entry.path = std::move(path);
  entry.mode = info.st_mode;
  entry.uid = info.st_uid;
  entry.gid = info.st_gid;
  entry.size = S_ISREG(info.st_mode) ? static_cast<std::uint64_t>(info.st_size) : 0;
  entry.modified = file_time(info.st_mtim);
  entry.accessed = file_time(info.st_atim);
  if (S_ISLNK(info.st_mode)) {
    char target[PATH_MAX];
    const auto n = ::readlinkat(parent, name.c_str(), target, sizeof target);
    if (n < 0) return posix::failure("read the link " + entry.path);
    entry.target.assign(target, static_cast<std::size_t>(n));
  }
  TRY(read_attributes(paths::through(parent) + "/" + name, entry));
  return entry;
}

Result<std::vector<std::string>> names_in(int directory, const std::string& shown) {
  TRY(const auto readable, paths::open_found_directory(directory, shown));
  const int opened = ::fcntl(readable.number(), F_DUPFD_CLOEXEC, 0);  // the stream closes it
  if (opened < 0) return posix::failure("read " + shown);
  const auto close = [](DIR* stream) { ::closedir(stream); };
  const std::unique_ptr<DIR, decltype(close)> stream(::fdopendir(opened), close);
  if (!stream) {
    const paths::Descriptor unused(opened);
    return posix::failure("read " + shown);
  }
  std::vector<std::string> names;
  for (errno = 0; const auto* one = ::readdir(stream.get()); errno = 0)
    if (const std::string_view name = one->d_name; name != "." && name != "..") names.emplace_back(name);
  if (errno != 0) return posix::failure("read " + shown);
  std::ranges::sort(names);
  return names;
}

Result<paths::Descriptor> open_untouched(int base, const std::string& path, int access) {
  TRY(const auto found, paths::find(base, path));
  auto file = paths::open_found(found.number(), access | O_NOATIME, path);
  if (file.ok() || file.error().code != Errc::permission) return file;
  return paths::open_found(found.number(), access, path);
}

Result<Listing> list_tree(const Tree& tree) {
  TRY(const auto base, paths::find_directory(tree.base));
  TreeWalk walk(tree);
  if (tree.is_volume()) {
    TRY(walk.add(base.number(), kWholeTree, kWholeTree, 0));
    return walk.take();
  }
  for (const auto& root : tree.roots)
    if (const auto directory = paths::find_directory(base.number(), root); directory.ok())
      TRY(walk.add_content(directory->number(), root, 0));
  return walk.take();
}

}  // namespace agent::client::copy
