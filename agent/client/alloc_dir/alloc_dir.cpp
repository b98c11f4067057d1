// SPDX-License-Identifier: MPL-2.0
#include "agent/client/alloc_dir/alloc_dir.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "agent/client/alloc_dir/host_mounts.h"
#include "agent/client/alloc_dir/pinned_mounts.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/client/users.h"
#include "core/base/limits/ingress.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using net::uv::Descriptor;

constexpr const char* kShared = "alloc";
constexpr const char* kSecretsOptions = "size=1m,mode=0777";

// The owner of directories that tasks write to. If the agent is root, it is the user nobody, as whom isolated
// tasks run.
std::optional<Identity> task_owner() {
  if (::geteuid() != 0) return std::nullopt;
  auto nobody = find_user("nobody");
  return nobody.ok() ? std::optional(std::move(*nobody)) : std::nullopt;
}

Status make_open(int root, const std::string& path, unsigned mode, const std::optional<Identity>& user) {
  paths::Owner owner{.mode = mode, .uid = {}, .gid = {}};
  if (user) owner.uid = user->uid, owner.gid = user->gid;
  TRY(const auto directory, paths::make_directory(root, path, owner));
  // It was closed while the task's secrets are in it (identities/secrets_dir.h).
  if (struct stat info{}; ::fstat(directory.number(), &info) == 0 && (info.st_mode & 0777) == 0700)
    return core::ok_status();
  return paths::set_owner(directory.number(), owner, path);
}

bool others_may_list(const std::string& directory) {
  struct stat info {};
  return ::stat(directory.c_str(), &info) == 0 && (info.st_mode & (S_IRGRP | S_IROTH)) != 0;
}

bool has_secrets_mounted(int alloc, const std::string& task) {
  const auto directory = paths::find_directory(alloc, task);
  return directory.ok() && paths::is_mount_point(directory->number(), "secrets");
}

// Mounts a tmpfs for secrets, so that they are not written to disk. Most containers do not allow mounts;
// there they are stored on disk.
Status mount_secrets(int alloc, const std::string& path, Guests guests) {
  if (::geteuid() != 0) return core::ok_status();
  const auto large = "size=" + std::to_string(core::limits::kProxySecretsBytesMax) + ",mode=0777";
  const auto mounted = mount_memory(alloc, path, MS_NOEXEC | MS_NOSUID | MS_NODEV,
                                    guests.proxy ? large.c_str() : kSecretsOptions);
  return !mounted.ok() && mounted.error().code == Errc::permission ? core::ok_status() : mounted;
}

core::Status unmount_attachments(const std::string& control) {
  const auto root = paths::open_root(control);
  if (!root.ok()) return core::ok_status();
  for (const auto& task : paths::list(root->number()))
    if (const auto directory = paths::find_directory(root->number(), task);
        directory.ok() && paths::is_mount_point(directory->number(), kAttached))
      TRY(paths::unmount(directory->number(), kAttached));
  return core::ok_status();
}

std::string mode_text(mode_t mode) {
  std::string text = S_ISDIR(mode)    ? "d"
                     : S_ISLNK(mode)  ? "L"
                     : S_ISFIFO(mode) ? "p"
                     : S_ISSOCK(mode) ? "S"
                                      : "-";
  for (int bit = 8; bit >= 0; --bit) text += (mode >> bit & 1) != 0 ? "xwr"[bit % 3] : '-';
  return text;
}

FileInfo info_of(std::string name, const struct stat& info) {
  return {std::move(name), S_ISDIR(info.st_mode), static_cast<std::uint64_t>(info.st_size),
          mode_text(info.st_mode),
          core::WallTime{info.st_mtim.tv_sec * 1'000'000'000 + info.st_mtim.tv_nsec}};
}

// Whether the file is "<task>/secrets" or below it.
bool is_in_secrets(int alloc, int file) {
  const auto root = paths::real_path(alloc), path = paths::real_path(file);
  if (!root.ok() || !path.ok() || !path->starts_with(*root)) return true;
  const auto slash = path->find('/', root->size() + 1);
  return slash != std::string::npos && (path->substr(slash) + "/").starts_with("/secrets/");
}

// A path that does not resolve is judged by its nearest parent that does, so that answers do not tell which
// secrets exist.
bool leads_to_secrets(int alloc, std::string path) {
  for (; path != "." && path != "/"; path = paths::split_last(path).first)
    if (const auto found = paths::find(alloc, path); found.ok()) return is_in_secrets(alloc, found->number());
  return false;
}

// If a task has replaced the directory by something else, that is left where it is.
Status move_data(int root, const std::string& from, const std::string& to, const char* name) {
  const auto source = paths::find_directory(root, from);
  if (!source.ok() || !paths::find_directory(source->number(), name).ok()) return core::ok_status();
  TRY(const auto target, paths::find_directory(root, to));
  TRY(paths::remove_tree(target.number(), name));
  if (::renameat(source->number(), name, target.number(), name) != 0)
    return posix::failure("move " + from + "/" + name);
  return core::ok_status();
}

bool has_files(int root, const std::string& path) {
  const auto directory = paths::find_directory(root, path);
  return directory.ok() && !paths::list(directory->number()).empty();
}

Status replace_data(int root, const std::string& from, const std::string& to, const std::string& name,
                    const std::string& suffix) {
  if (!has_files(root, from + "/" + name)) return core::ok_status();
  if (has_files(root, to + "/" + name)) {
    TRY(const auto own, paths::find_directory(root, to));
    if (::renameat(own.number(), name.c_str(), own.number(), (name + suffix).c_str()) != 0)
      return posix::failure("set aside " + to + "/" + name);
  }
  return move_data(root, from, to, name.c_str());
}

// Root in a container can leave set-user-id programs and device files, which other users of the node could
// use. Where mounts are not allowed, there are no containers either.
Status disarm(const std::string& path) {
  const auto armed = [&] {
    struct statvfs mount {};
    return ::statvfs(path.c_str(), &mount) != 0 || (~mount.f_flag & (ST_NOSUID | ST_NODEV)) != 0;
  };
  if (::geteuid() != 0 || !armed()) return core::ok_status();
  const auto mounted = in_host_mounts(
      [&]() -> Status {
        TRY(const auto directory, paths::open_root(path));
        TRY(paths::bind(directory.number(), directory.number(), {}, path));
        return core::ok_status();
      },
      [&] { return !armed(); });
  return !mounted.ok() && mounted.error().code == Errc::permission ? core::ok_status() : mounted;
}

}  // namespace

AllocDir::AllocDir(std::string root, std::string control_root, const core::AllocId& alloc)
    : path_(std::move(root) + "/" + alloc.text), control_(std::move(control_root) + "/" + alloc.text) {}

TaskDirs AllocDir::dirs_of(const std::string& task) const {
  const auto own = path_ + "/" + task;
  const auto shared = path_ + "/" + kShared;
  return {shared, own, own + "/local", own + "/secrets", shared + "/logs", control_ + "/" + task};
}

Status AllocDir::build(const std::vector<std::string>& tasks, Guests guests) const {
  const auto root = path_.substr(0, path_.rfind('/'));
  TRY(posix::make_directories(root, 0755));
  TRY(posix::make_directories(path_, others_may_list(root) ? 0755 : 0700));
  TRY(posix::make_directories(control_, 0700));
  if (guests.containers && (guests.other_users || others_may_list(path_))) TRY(disarm(path_));
  TRY(const auto alloc, paths::open_root(path_));
  const auto owner = task_owner();
  for (const char* name : {"alloc", "alloc/data", "alloc/logs", "alloc/tmp"}) {
    TRY(make_open(alloc.number(), name, 0777, owner));
  }
  for (const auto& task : tasks) {
    TRY(build_task(alloc.number(), task, owner, guests));
  }
  return core::ok_status();
}

Status AllocDir::build_task(int alloc, const std::string& task, const std::optional<Identity>& owner,
                            Guests guests) const {
  if (task.empty() || task == "." || task == ".." || task == kShared ||
      task.find_first_of(std::string_view("/\0", 2)) != std::string::npos)
    return Error{Errc::invalid, "task name \"" + task + "\" is not usable as the name of a directory"};
  TRY(make_open(alloc, task, 0777, owner));
  TRY(make_open(alloc, task + "/local", 0777, owner));
  TRY(make_open(alloc, task + "/tmp", 01777, owner));
  // If an earlier agent has mounted it already, its owner is set.
  if (has_secrets_mounted(alloc, task)) return core::ok_status();
  TRY(make_open(alloc, task + "/secrets", 0777, owner));
  return mount_secrets(alloc, task + "/secrets", guests);
}

Status AllocDir::inherit(const AllocDir& previous, const std::vector<std::string>& tasks) const {
  const auto [above, to] = paths::split_last(path_);
  const auto from = paths::split_last(previous.path_).second;
  TRY(const auto root, paths::without_mounts(above));
  TRY(move_data(root.number(), from + "/" + kShared, to + "/" + kShared, "data"));
  for (const auto& task : tasks) TRY(move_data(root.number(), from + "/" + task, to + "/" + task, "local"));
  return core::ok_status();
}

Status AllocDir::take_over(const AllocDir& newer, const std::vector<std::string>& tasks) const {
  const auto [above, to] = paths::split_last(path_);
  const auto from = paths::split_last(newer.path_).second;
  const auto suffix = ".before-" + from;
  TRY(const auto root, paths::without_mounts(above));
  TRY(replace_data(root.number(), from + "/" + kShared, to + "/" + kShared, "data", suffix));
  for (const auto& task : tasks)
    TRY(replace_data(root.number(), from + "/" + task, to + "/" + task, "local", suffix));
  return core::ok_status();
}

Status AllocDir::clear_data(const std::vector<std::string>& tasks) const {
  const auto clear = [&](const std::string& parent, const char* name) -> Status {
    TRY(const auto directory, paths::find_directory({path_, parent}));
    return paths::remove_tree(directory.number(), name);
  };
  TRY(clear(kShared, "data"));
  for (const auto& task : tasks) TRY(clear(task, "local"));
  return build(tasks);
}

Status AllocDir::unmount() const {
  const auto [above, name] = paths::split_last(path_);
  const auto root = paths::open_root(above);
  if (!root.ok()) return root.error().code == Errc::not_found ? core::ok_status() : Status(root.error());
  TRY(paths::unmount(root->number(), name));
  const auto alloc = paths::find_directory(root->number(), name);
  if (!alloc.ok()) return core::ok_status();
  for (const auto& task : paths::list(alloc->number()))
    if (const auto directory = paths::find_directory(alloc->number(), task); directory.ok())
      TRY(paths::unmount(directory->number(), "secrets"));
  return core::ok_status();
}

Status AllocDir::destroy() const {
  TRY(remove_pins(path_));
  TRY(unmount());
  TRY(paths::remove_tree(path_));
  TRY(unmount_attachments(control_));
  return paths::remove_tree(control_);
}

// ---- for people ----------------------------------------------------------------------------------

Result<Descriptor> AllocDir::find(std::string_view path, paths::Links links) const {
  TRY(const auto root, paths::open_root(path_));
  auto file = paths::find(root.number(), std::string(path), links);
  if (file.ok() ? is_in_secrets(root.number(), file->number())
                : path.size() < PATH_MAX && leads_to_secrets(root.number(), std::string(path)))
    return Error{Errc::denied, "Reading secret file prohibited: " + std::string(path)};
  if (!file.ok() && file.error().code == Errc::invalid)
    return Error{Errc::denied, "Path escapes the alloc directory"};
  return file;
}

Result<std::vector<FileInfo>> AllocDir::list(std::string_view path) const {
  TRY(const auto directory, find(path, paths::Links::refuse));
  if (struct stat info{}; ::fstat(directory.number(), &info) != 0 || !S_ISDIR(info.st_mode))
    return Error{Errc::invalid, std::string(path) + " is not a directory"};
  std::vector<FileInfo> files;
  for (const auto& name : paths::list(directory.number())) {
    struct stat info {};
    if (::fstatat(directory.number(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0)
      files.push_back(info_of(name, info));
  }
  return files;
}

Result<FileInfo> AllocDir::stat(std::string_view path) const {
  TRY(const auto file, find(path, paths::Links::last));
  struct stat info {};
  if (::fstat(file.number(), &info) != 0) return posix::failure("stat " + std::string(path));
  const auto slash = path.find_last_not_of('/');
  const auto trimmed = slash == std::string_view::npos ? std::string_view("/") : path.substr(0, slash + 1);
  return info_of(std::string(trimmed.substr(trimmed.rfind('/') + 1)), info);
}

Result<Descriptor> AllocDir::open(std::string_view path) const {
  TRY(const auto file, find(path, paths::Links::refuse));
  return paths::open_found(file.number(), O_RDONLY, std::string(path));
}

Result<core::client::DiskMeasured> measure_disk(const std::string& path) {
  struct statvfs space {};
  if (::statvfs(path.c_str(), &space) != 0) return posix::failure("statvfs " + path);
  const auto percent = [](double used, double all) { return all > 0 ? 100 * used / all : 0; };
  // Like df: blocks reserved for root count neither as used nor as free.
  const auto used = static_cast<double>(space.f_blocks - space.f_bfree);
  return core::client::DiskMeasured{
      percent(used, used + static_cast<double>(space.f_bavail)),
      percent(static_cast<double>(space.f_files - space.f_ffree), static_cast<double>(space.f_files))};
}

}  // namespace agent::client
