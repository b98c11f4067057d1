// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/merged_directory.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <climits>

#include "agent/client/paths/beneath.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr const char* kOwnFiles = ".task";
// The union is built here, because a mount on its final place would cover the job's files.
constexpr const char* kStaging = "dev";

core::Result<paths::Descriptor> make_open_directory(int parent, const std::string& name) {
  return paths::make_directory(parent, name, {.mode = 0755, .uid = {}, .gid = {}});
}

std::string link_target(int link) {
  std::array<char, PATH_MAX> target{};
  const auto size = ::readlinkat(link, "", target.data(), target.size());
  return {target.data(), size < 0 ? 0 : static_cast<std::size_t>(size)};
}

core::Status make_link(const std::string& target, int directory, const std::string& name) {
  if (::symlinkat(target.c_str(), directory, name.c_str()) != 0) return posix::failure("symlink " + name);
  return core::ok_status();
}

// Shows `source` under this name in `merged`.
core::Status mount_entry(int source, int merged, const std::string& name) {
  struct stat info {};
  if (::fstat(source, &info) != 0) return posix::failure("stat " + name);
  if (S_ISLNK(info.st_mode)) return make_link(link_target(source), merged, name);
  TRY(const auto point,
      S_ISDIR(info.st_mode) ? make_open_directory(merged, name) : paths::create_file(merged, name, 0644));
  TRY(paths::bind(source, point.number(), {.read_only = true}, name));
  return core::ok_status();
}

core::Status merge(int host, int own, int merged);

core::Status add_own_entry(int host, int own, int merged, const std::string& name) {
  const auto directory = paths::find_directory(own, name);
  if (!directory.ok()) {
    if (!paths::find_directory(merged, kOwnFiles).ok()) TRY(mount_entry(own, merged, kOwnFiles));
    return make_link(std::string(kOwnFiles) + "/" + name, merged, name);
  }
  const auto hosts = paths::find_directory(host, name);
  if (!hosts.ok()) return mount_entry(directory->number(), merged, name);
  TRY(const auto inner, make_open_directory(merged, name));
  return merge(hosts->number(), directory->number(), inner.number());
}

core::Status merge(int host, int own, int merged) {
  for (const auto& name : paths::list(own))
    if (name != kOwnFiles) TRY(add_own_entry(host, own, merged, name));
  for (const auto& name : paths::list(host)) {
    const auto entry = paths::find(host, name, paths::Links::last);
    if (entry.ok() && !paths::find(merged, name, paths::Links::last).ok())
      TRY(mount_entry(entry->number(), merged, name));
  }
  // A directory that is closed on the host, such as /etc/ssl/private, stays closed.
  struct stat info {};
  if (::fstat(host, &info) != 0) return posix::failure("stat a directory of the host");
  return paths::set_owner(merged, {.mode = info.st_mode & 0777, .uid = info.st_uid, .gid = info.st_gid},
                          "a merged directory");
}

}  // namespace

core::Status mount_merged(int root, int host, int own, const std::string& path) {
  TRY(const auto point, make_open_directory(root, kStaging));
  TRY(paths::mount_new(point.number(), "tmpfs", "tmpfs", MS_NOSUID | MS_NODEV, "mode=755", path));
  TRY(const auto merged, paths::find_directory(root, kStaging));
  if (const auto built = merge(host, own, merged.number()); !built.ok())
    return core::within("cannot mount the job's files in " + path, built.error());
  TRY(paths::bind(merged.number(), own, {.read_only = true}, path));
  return paths::unmount(root, kStaging);
}

bool is_merged_file(int root, const std::string& path) {
  const auto link = paths::find(root, path, paths::Links::last);
  return link.ok() &&
         link_target(link->number()) == std::string(kOwnFiles) + "/" + paths::split_last(path).second;
}

}  // namespace agent::client
