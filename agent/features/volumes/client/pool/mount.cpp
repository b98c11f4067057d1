// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/pool/mount.h"

#include <fcntl.h>
#include <linux/btrfs.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "agent/client/networks/program.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/pool/btrfs.h"
#include "agent/features/volumes/client/pool/links.h"
#include "core/base/text/ascii.h"
#include "core/features/volumes/client/standby/pool.h"

namespace agent::client::pool {
namespace {

constexpr const char *kImage = ".pool.img", *kNewImage = ".pool.new";
const paths::Owner kPassable{.mode = 0711, .uid = {}, .gid = {}};

core::Status run_tool(std::vector<std::string> command) {
  const auto name = std::exchange(command.front(), find_system_program(command.front()));
  if (command.front().empty()) return core::Error{core::Errc::not_found, name + " is not installed"};
  TRY(const auto end, run_program(command, {"PATH=" + program_path()}));
  if (end.code == 0) return core::ok_status();
  return core::Error{core::Errc::io, name + " has failed: " + std::string(core::ascii::trim(end.out, " \n"))};
}

core::Result<struct statvfs> usage_of(int file) {
  struct statvfs out {};
  if (::fstatvfs(file, &out) != 0) return posix::failure("statvfs");
  return out;
}

core::Result<btrfs_ioctl_dev_info_args> device_of(int pool) {
  btrfs_ioctl_dev_info_args out{};
  out.devid = 1;
  TRY(control(pool, BTRFS_IOC_DEV_INFO, &out, "find the device of the Btrfs pool"));
  return out;
}

core::Status allocate(int image, std::uint64_t size) {
  if (::fallocate(image, 0, 0, static_cast<off_t>(size)) != 0 || ::fsync(image) != 0)
    return posix::failure("allocate the image file of the Btrfs pool");
  return core::ok_status();
}

core::Error no_room() { return {core::Errc::no_space, "the disk is too full for the Btrfs pool to grow"}; }

// Without --nodiscard, mkfs would give the blocks back.
core::Status make_image(const std::string& volumes, int folder) {
  TRY(paths::remove_tree(folder, kNewImage));
  TRY(const auto disk, usage_of(folder));
  const auto size = core::client::standby::wanted_size({.disk_free = disk.f_bavail * disk.f_frsize}, 0);
  if (size < 2 * core::limits::kPoolFreeBytesMin) return no_room();
  TRY(const auto image, paths::create_file(folder, kNewImage, 0600));
  TRY(allocate(image.number(), size));
  TRY(run_tool({"mkfs.btrfs", "--quiet", "--nodiscard", "--metadata", "single", volumes + "/" + kNewImage}));
  TRY(allocate(image.number(), size));
  if (::renameat(folder, kNewImage, folder, kImage) != 0) return posix::failure("rename the image file");
  return paths::sync_directory(folder, volumes);
}

// mount(8) reuses the loop device that the file may still have for a container. A second one would corrupt
// it.
core::Status mount_image(const std::string& volumes, int folder) {
  TRY(paths::make_directory(folder, kPoolFolder, kPassable));
  TRY(run_tool({"mount", "-t", "btrfs", "-o", "loop,nodev,noatime,nodiscard", volumes + "/" + kImage,
                volumes + "/" + kPoolFolder}));
  TRY(const auto pool, paths::find_directory(folder, kPoolFolder));
  TRY(const auto device, device_of(pool.number()));
  // Otherwise each block is cached twice. Not every file system allows it.
  (void)run_tool({"losetup", "--direct-io=on", reinterpret_cast<const char*>(device.path)});
  return paths::set_owner(pool.number(), kPassable, kPoolFolder);
}

// A stream may create device files, so the pool is a mount of its own on which none can be opened.
core::Status mount_subvolume(int folder) {
  if (!paths::find(folder, kPoolFolder).ok()) TRY(make_subvolume(folder, kPoolFolder));
  TRY(const auto pool, paths::find_directory(folder, kPoolFolder));
  TRY(paths::set_owner(pool.number(), kPassable, kPoolFolder));
  TRY(paths::bind(pool.number(), pool.number(), {.set_user_id = true}, kPoolFolder));
  return core::ok_status();
}

// Opens the nearest existing ancestor of `path`, and returns the rest of the path. The folder of the volumes
// does not exist before the first volume.
std::pair<paths::Descriptor, std::string> nearest_folder(std::string path) {
  std::string rest = ".";
  for (;;) {
    if (auto found = paths::open_root(path); found.ok()) return {std::move(*found), rest};
    auto [above, name] = paths::split_last(path);
    if (above == path) return {paths::Descriptor(-1), rest};
    rest = rest == "." ? name : name + "/" + rest;
    path = above.empty() ? "/" : above;
  }
}

// Checks for kernel support without opening the device, which would load the module on nodes that have no
// standby.
bool has_kernel_part(const std::string& device, const std::string& in_sysfs) {
  return paths::find({"/dev", device}).ok() || paths::find({"/sys", in_sysfs}).ok();
}

}  // namespace

core::Status check_support(const std::string& volumes) {
  const auto lacks = [](const char* why) { return core::Error{core::Errc::unsupported, why}; };
  if (volumes.empty() || ::geteuid() != 0) return lacks("its agent does not run as root");
  if (!has_kernel_part("btrfs-control", "fs/btrfs")) return lacks("its kernel has no Btrfs");
  if (!is_btrfs(nearest_folder(volumes).first.number()) && !paths::find({"/dev", "loop-control"}).ok())
    return lacks("it has no loop devices, and its volumes are not on Btrfs");
  if (find_system_program("btrfs").empty() || find_system_program("mkfs.btrfs").empty())
    return lacks("btrfs-progs is missing; install it, and restart the agent");
  return core::ok_status();
}

bool has_pool(const std::string& volumes) {
  return paths::find({volumes, kImage}).ok() || paths::find({volumes, kPoolFolder}).ok();
}

bool has_image_file(int volumes) { return paths::find(volumes, kImage).ok(); }

core::Result<paths::Descriptor> open_pool(const std::string& volumes, bool create) {
  if (!create && !has_pool(volumes)) return core::Error{core::Errc::not_found, "this node has no Btrfs pool"};
  if (const auto [above, rest] = nearest_folder(volumes); rest != ".")
    TRY(paths::make_directory(above.number(), rest, kPassable));
  TRY(const auto root, paths::open_root(volumes));
  const int folder = root.number();
  if (!paths::is_mount_point(folder, kPoolFolder)) {
    const bool has_image = paths::find(folder, kImage).ok(), native = !has_image && is_btrfs(folder);
    // A lost image file is not replaced: with a new pool, the links into the lost one would look like erased
    // data.
    if (!has_image && !native && paths::find(folder, kPoolFolder).ok())
      return core::Error{core::Errc::io, "the image file " + volumes + "/" + kImage +
                                             " is missing; bring it back, or remove " + kPoolFolder +
                                             " beside it"};
    if (!has_image && !native) TRY(make_image(volumes, folder));
    if (auto mounted = native ? mount_subvolume(folder) : mount_image(volumes, folder); !mounted.ok())
      return core::Error{core::Errc::io, "cannot mount the Btrfs pool: " + mounted.error().detail};
  }
  TRY(auto pool, paths::find_directory(folder, kPoolFolder));
  TRY(const auto usage, usage_of(pool.number()));
  if (!is_btrfs(pool.number()) || (usage.f_flag & ST_NODEV) == 0)
    return core::Error{core::Errc::io, volumes + "/" + kPoolFolder + " must be Btrfs, mounted with nodev"};
  return pool;
}

// Btrfs allocates its chunks when a task writes, long before statvfs(3) shows the data. fstrim(8) makes
// holes.
core::Result<bool> grow_pool(const std::string& volumes, std::uint64_t more) {
  const auto folder = paths::open_root(volumes);
  if (!folder.ok() || !paths::find(folder->number(), kImage).ok()) return false;
  if (!paths::is_mount_point(folder->number(), kPoolFolder)) return true;
  TRY(const auto image, paths::open_file(folder->number(), kImage, O_RDWR));
  struct stat file {};
  if (::flock(image.number(), LOCK_EX) != 0 || ::fstat(image.number(), &file) != 0)
    return posix::failure(kImage);
  TRY(const auto pool, paths::find_directory(folder->number(), kPoolFolder));
  TRY(const auto device, device_of(pool.number()));
  TRY(const auto disk, usage_of(image.number()));
  const auto size = static_cast<std::uint64_t>(file.st_size);
  const auto wanted = core::client::standby::wanted_size(
      {size, size - std::min<std::uint64_t>(size, device.bytes_used), disk.f_bavail * disk.f_frsize}, more);
  if (wanted > static_cast<std::uint64_t>(file.st_blocks) * 512) TRY(allocate(image.number(), wanted));
  if (wanted <= device.total_bytes) return true;
  TRY(run_tool({"losetup", "--set-capacity", reinterpret_cast<const char*>(device.path)}));
  btrfs_ioctl_vol_args to{0, "max"};
  TRY(control(pool.number(), BTRFS_IOC_RESIZE, &to, "grow the Btrfs pool"));
  return true;
}

core::Status make_room(const std::string& volumes, std::uint64_t more) {
  TRY(const auto pool, open_pool(volumes, true));
  const auto free = [](int file) {
    const auto usage = usage_of(file);
    return usage.ok() ? std::uint64_t{usage->f_bavail} * usage->f_frsize : 0;
  };
  const auto needed = more + core::limits::kPoolFreeBytesMin;
  if (free(pool.number()) >= needed) return core::ok_status();
  // The image file never shrinks, so it is grown only if that can provide enough space.
  TRY(const auto folder, paths::open_root(volumes));
  if (free(pool.number()) + free(folder.number()) < needed + core::limits::kPoolDiskFreeBytesMin)
    return no_room();
  TRY(grow_pool(volumes, more));
  return free(pool.number()) >= needed ? core::ok_status() : no_room();
}

}  // namespace agent::client::pool
