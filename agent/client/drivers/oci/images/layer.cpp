// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/layer.h"

#include <archive.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <map>
#include <memory>
#include <set>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/executor/rootfs.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/mounts.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/oci/tar.h"

namespace agent::client::images {
namespace {

using core::Errc;
using core::Error;
using core::Status;

constexpr std::uint64_t kOwnerCapabilities =
    1U << CAP_CHOWN | 1U << CAP_DAC_OVERRIDE | 1U << CAP_FOWNER | 1U << CAP_FSETID | 1U << CAP_SETFCAP;
constexpr std::uint64_t kBytesPerEntry = 4096;  // so that the limit also ends a flood of empty files

using core::oci::TarEntry;
using Type = TarEntry::Type;

// "/a/b"; empty for the archive's root. As in a container, ".." of the root is the root.
core::Result<std::string> entry_path(const std::string& name) {
  std::string out;
  const auto parts = core::ascii::fields(name, "/");
  if (parts.size() > core::limits::kLayerDepthMax)
    return Error{Errc::too_large, "an archive entry is nested too deeply"};
  for (const auto part : parts) {
    if (part == ".wh..." || part == ".wh.." || part == ".wh.")
      return Error{Errc::denied,
                   "archive entry " + core::quoted(name) + " escapes the destination directory"};
    if (part == ".." && !out.empty()) out.resize(out.rfind('/'));
    if (part != "." && part != "..") (out += '/') += part;
  }
  return out;
}

// The bytes of a file, without its compression.
class Decompression {
 public:
  Status open(int file) {
    for (const auto support : {archive_read_support_filter_gzip, archive_read_support_filter_zstd,
                               archive_read_support_filter_bzip2, archive_read_support_filter_xz,
                               archive_read_support_format_empty, archive_read_support_format_raw})
      support(in_.get());
    TRY(check(archive_read_open_fd(in_.get(), file, 1 << 18)));
    archive_entry* whole = nullptr;
    return check(archive_read_next_header(in_.get(), &whole));
  }

  core::Result<std::string_view> next() {
    const void* data = nullptr;
    std::size_t size = 0;
    for (la_int64_t offset = 0; size == 0 && !ended_;)
      TRY(check(archive_read_data_block(in_.get(), &data, &size, &offset)));
    return std::string_view(static_cast<const char*>(data), size);
  }

 private:
  Status check(int code) {
    ended_ = code == ARCHIVE_EOF;
    if (ended_ || code == ARCHIVE_OK || code == ARCHIVE_WARN) return core::ok_status();
    const char* words = archive_error_string(in_.get());
    return Error{Errc::corrupt,
                 std::string("the archive is damaged: ") + (words == nullptr ? "not an archive" : words)};
  }

  std::unique_ptr<archive, int (*)(archive*)> in_{archive_read_new(), archive_read_free};
  bool ended_ = false;
};

// The extraction runs alone, with the target as its root: no link leads out of it, and nothing changes
// between a check and its use.
class Extraction {
 public:
  Extraction(int root, std::uint64_t bytes_max) : root_(root), left_(bytes_max), bytes_max_(bytes_max) {}

  Status run(int file) {
    TRY(input_.open(file));
    for (;;) {
      TRY(const auto entry, tar_.next());
      if (!entry) break;
      TRY(take(*entry));
    }
    for (const auto& [path, times] : directory_times_) set_times(path, times);
    return core::ok_status();
  }

  // The directories that have no entry of their own.
  const std::set<std::string>& implied() const { return implied_; }
  // The targets of hard links that the archive does not have. An empty file stands for each link.
  const std::map<std::string, std::string>& lower_links() const { return lower_links_; }

 private:
  using Times = std::array<timespec, 2>;

  Status spend(std::uint64_t bytes) {
    if (bytes > left_)
      return Error{Errc::too_large,
                   "the archive is larger than " + std::to_string(bytes_max_) + " bytes when unpacked"};
    left_ -= bytes;
    return core::ok_status();
  }

  // For a path that stays in memory, which is much scarcer than the disk.
  Status remember(const std::string& path) {
    constexpr std::uint64_t kBookkeepingBytes = 128;
    remembered_ += path.size() + kBookkeepingBytes;
    if (remembered_ <= 512 * std::uint64_t{core::limits::kMiB}) return core::ok_status();
    return Error{Errc::too_large, "the archive has too many directories, devices and hard links"};
  }

  // Follows `path` from the directory `at`, and creates what is missing. The result has no links.
  core::Result<std::string> make_directory(std::string at, const std::string& path, int& links_left) {
    if (path.starts_with('/')) at.clear();
    for (const auto part : core::ascii::fields(path, "/")) {
      if (part == ".." && !at.empty()) at.resize(at.rfind('/'));
      if (part == "." || part == "..") continue;
      const auto next = at + "/" + std::string(part);
      std::error_code unreadable;
      struct stat info {};
      if (::lstat(next.c_str(), &info) != 0) {
        TRY(spend(kBytesPerEntry));
        TRY(remember(next));
        if (::mkdir(next.c_str(), 0755) != 0 || ::chown(next.c_str(), 0, 0) != 0)
          return posix::failure("mkdir " + next);
        implied_.insert(at = next);
      } else if (S_ISDIR(info.st_mode)) {
        at = next;
      } else if (S_ISLNK(info.st_mode) && links_left-- > 0) {
        TRY(at, make_directory(at, std::filesystem::read_symlink(next, unreadable).string(), links_left));
      } else {
        return Error{Errc::corrupt,
                     "the archive has entries in " + core::quoted(next) + ", which is not a directory"};
      }
    }
    return at;
  }

  // The path of an entry without links before its last part.
  core::Result<std::string> place_of(const std::string& path) {
    const auto parent = path.substr(0, path.rfind('/'));
    if (parent != parent_.first) {
      int links_left = MAXSYMLINKS;
      TRY(auto real, make_directory("", parent, links_left));
      if (static_cast<std::size_t>(std::ranges::count(real, '/')) >= core::limits::kLayerDepthMax)
        return Error{Errc::too_large, "an archive entry is nested too deeply"};
      parent_ = {parent, std::move(real)};
    }
    return parent_.second + path.substr(parent.size());
  }

  // An archive may have a name twice; the last counts.
  Status make_room(const std::string& path, bool directory) {
    struct stat info {};
    implied_.erase(path);
    devices_.erase(path);
    lower_links_.erase(path);
    if (::lstat(path.c_str(), &info) != 0 || (directory && S_ISDIR(info.st_mode))) return core::ok_status();
    parent_ = {};
    directory_times_.erase(path);
    directory_times_.erase(directory_times_.lower_bound(path + '/'),
                           directory_times_.lower_bound(path + char{'/' + 1}));
    std::error_code failed;
    std::filesystem::remove_all(path, failed);
    return failed ? Error{Errc::io, "replace " + path + ": " + failed.message()} : core::ok_status();
  }

  Status take(const TarEntry& entry) {
    TRY(const auto named, entry_path(entry.name));
    TRY(spend(kBytesPerEntry));
    TRY(spend(entry.size));
    for (const auto& [name, value] : entry.attributes) TRY(spend(name.size() + value.size()));
    if (named.empty()) return core::ok_status();
    TRY(const auto path, place_of(named));
    if (entry.type != Type::file && entry.type != Type::symbolic_link) TRY(remember(path + entry.link));
    TRY(make_room(path, entry.type == Type::directory));
    TRY(create(entry, path));
    return devices_.contains(path) ? core::ok_status() : set_attributes(entry, path);
  }

  Status create(const TarEntry& entry, const std::string& path) {
    const auto made = [&](bool done) { return done ? core::ok_status() : posix::failure("create " + path); };
    if (entry.type == Type::file) return write_content(entry, path);
    if (entry.type == Type::hard_link) return link(entry, path);
    if (entry.type == Type::directory) return made(::mkdir(path.c_str(), 0700) == 0 || errno == EEXIST);
    if (entry.type == Type::symbolic_link) return made(::symlink(entry.link.c_str(), path.c_str()) == 0);
    if (entry.type == Type::fifo) return made(::mkfifo(path.c_str(), 0600) == 0);
    const bool character = entry.type == Type::character_device;
    // Device 0:0 is a whiteout, as it is for overlayfs.
    if (!character || entry.device_major != 0 || entry.device_minor != 0) {
      const auto number =
          ::makedev(static_cast<unsigned>(entry.device_major), static_cast<unsigned>(entry.device_minor));
      if (::mknod(path.c_str(), character ? S_IFCHR : S_IFBLK, number) == 0) return core::ok_status();
      devices_.insert(path);
      return made(errno == EPERM);
    }
    devices_.insert(path);
    const auto marker = std::string(path).insert(path.rfind('/') + 1, kWhiteout);
    return made(::mknod(marker.c_str(), S_IFREG, 0) == 0 || errno == EEXIST);
  }

  Status link(const TarEntry& entry, const std::string& path) {
    TRY(const auto first, entry_path(entry.link));
    if (devices_.contains(first)) devices_.insert(path);
    if (const auto lower = lower_links_.find(first); lower != lower_links_.end()) {
      TRY(remember(lower->second));
      lower_links_[path] = lower->second;
    }
    if (devices_.contains(first) || ::link(first.c_str(), path.c_str()) == 0) return core::ok_status();
    if (errno != ENOENT || first.empty() || ::mknod(path.c_str(), S_IFREG, 0) != 0)
      return posix::failure("create the hard link " + path);
    lower_links_[path] = first;
    return core::ok_status();
  }

  Status write_content(const TarEntry& entry, const std::string& path) {
    TRY(const auto file, paths::create_file(root_, path, 0600));
    std::uint64_t end = 0;
    for (const auto& extent : entry.extents) {
      if (extent.size == 0) continue;
      if (extent.offset != end && ::lseek(file.number(), static_cast<off_t>(extent.offset), SEEK_SET) < 0)
        return posix::failure("write " + path);
      for (end = extent.offset; end < extent.offset + extent.size;) {
        TRY(const auto piece, tar_.content(extent.offset + extent.size - end));
        TRY(posix::write_all(file.number(), piece, path));
        end += piece.size();
      }
    }
    // A sparse file may end with a hole.
    return end == entry.size || ::ftruncate(file.number(), static_cast<off_t>(entry.size)) == 0
               ? core::ok_status()
               : posix::failure("write " + path);
  }

  // A change of owner clears set-user-id bits and file capabilities, so it comes first.
  Status set_attributes(const TarEntry& entry, const std::string& path) {
    if (std::min(entry.uid, entry.gid) < 0 || std::max(entry.uid, entry.gid) >= UINT32_MAX)
      return Error{Errc::corrupt, "archive entry " + core::quoted(path) + " has no valid owner"};
    struct stat info {};
    if (::lstat(path.c_str(), &info) != 0) return posix::failure("stat " + path);
    // A hard link's entry need not repeat the capabilities of its file.
    if ((info.st_uid != entry.uid || info.st_gid != entry.gid) &&
        ::lchown(path.c_str(), static_cast<uid_t>(entry.uid), static_cast<gid_t>(entry.gid)) != 0)
      return posix::failure("chown " + path);
    // The kernel refuses attributes that would control overlayfs; some file systems support no attributes.
    for (const auto& [name, value] : entry.attributes)
      if (::lsetxattr(path.c_str(), name.c_str(), value.data(), value.size(), 0) != 0 && errno == ENOSPC)
        return posix::failure("set attributes of " + path);
    if (!S_ISLNK(info.st_mode) && ::chmod(path.c_str(), static_cast<mode_t>(entry.mode & 07777)) != 0)
      return posix::failure("chmod " + path);
    const auto time_of = [](const TarEntry::Time& time) {
      return time.seconds < 0 ? timespec{} : timespec{time.seconds, time.nanoseconds};
    };
    const Times times{
        time_of(entry.accessed.seconds > entry.modified.seconds ? entry.accessed : entry.modified),
        time_of(entry.modified)};
    if (S_ISDIR(info.st_mode))
      directory_times_[path] = times;
    else
      set_times(path, times);
    return core::ok_status();
  }

  void set_times(const std::string& path, const Times& times) const {
    ::utimensat(root_, path.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  }

  int root_;
  std::uint64_t left_, bytes_max_, remembered_ = 0;
  Decompression input_;
  core::oci::TarReader tar_{[this] { return input_.next(); }};
  std::pair<std::string, std::string> parent_;  // of the last entry: as it was named, and without links
  std::set<std::string> implied_;
  std::set<std::string> devices_;  // whiteouts, and devices that this process may not create
  std::map<std::string, std::string> lower_links_;
  std::map<std::string, Times> directory_times_;
};

// The files kLayerImplied and kLayerLinks; -1 if the archive is no layer.
struct LayerNotes {
  int implied = -1, links = -1;
};

// Gives this process a view of the directory in which no device file can be opened.
Status forbid_devices(const std::string& directory) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return posix::failure("make a mount namespace");
  TRY(const auto top, paths::open_root(directory));
  TRY(paths::bind(top.number(), top.number(), {.set_user_id = true}, directory));
  return core::ok_status();
}

Status extract_here(int archive, const std::string& directory, std::uint64_t bytes_max, int parent,
                    LayerNotes notes) {
  if (::lseek(archive, 0, SEEK_SET) != 0) return posix::failure("read an archive");
  // With a device that it could open, a hostile archive that takes over this process would have the disks.
  const bool devices = notes.implied >= 0 && forbid_devices(directory).ok();
  if (::chroot(directory.c_str()) != 0 || ::chdir("/") != 0 || ::unshare(CLONE_NEWNET) != 0)
    return posix::failure("enter " + directory);
  ::close(STDIN_FILENO);
  ::close(STDOUT_FILENO);
  ::umask(0);
  TRY(give_up_rights(Identity{kUnprivilegedId, kUnprivilegedId, {}}, parent, {},
                     kOwnerCapabilities | (devices ? 1U << CAP_MKNOD : 0)));
  const rlimit none{0, 0};  // no process of it may be left when the parent walks the files
  if (::setrlimit(RLIMIT_NPROC, &none) != 0) return posix::failure("set the process limit");
  TRY(const auto root, paths::open_root("/"));
  Extraction extraction(root.number(), bytes_max);
  TRY(extraction.run(archive));
  for (const auto& [path, target] : extraction.lower_links()) {
    if (notes.links < 0)
      return Error{Errc::denied,
                   "archive entry " + core::quoted(path) + " is a hard link to a file outside the archive"};
    TRY(posix::write_all(notes.links, path + '\0' + target + '\0', "a list of links"));
  }
  if (notes.implied >= 0)
    for (const auto& path : extraction.implied())
      TRY(posix::write_all(notes.implied, path + '\0', "a list of directories"));
  return core::ok_status();
}

Status extract_in_child(int archive, const std::string& directory, std::uint64_t bytes_max,
                        LayerNotes notes) {
  TRY(posix::make_directories(directory, 0755));
  return in_child(
      [&, parent = ::getpid()] { return extract_here(archive, directory, bytes_max, parent, notes); });
}

// Replaces the archive's markers for what a layer deletes with those of overlayfs.
struct Conversion {
  std::uint64_t bytes = 0;
  bool refused = false;  // by the file system; the markers stay

  Status walk(int directory) {
    struct stat before {};
    if (::fstat(directory, &before) != 0) return posix::failure("stat a directory of the layer");
    for (const auto& name : paths::list(directory)) {
      struct stat info {};
      if (::fstatat(directory, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0)
        return posix::failure("stat " + name);
      bytes += static_cast<std::uint64_t>(info.st_size) / (S_ISREG(info.st_mode) ? info.st_nlink : 1);
      if (name.starts_with(kWhiteout)) {
        TRY(convert(directory, name));
      } else if (S_ISDIR(info.st_mode)) {
        TRY(const auto inner, paths::find_directory(directory, name));
        TRY(walk(inner.number()));
      }
    }
    ::utimensat(directory, ".", std::array{before.st_atim, before.st_mtim}.data(), 0);
    return core::ok_status();
  }

  Status convert(int directory, const std::string& marker) {
    const auto name = marker == kOpaqueMarker ? "." : marker.substr(kWhiteout.size());
    const auto opaque = paths::find_directory(directory, name);  // also one that is deleted and made again
    const bool done =
        opaque.ok() ? ::setxattr(paths::through(opaque->number()).c_str(), kOpaqueAttribute, "y", 1, 0) == 0
                    : name.starts_with(kWhiteout) || ::mknodat(directory, name.c_str(), S_IFCHR, 0) == 0 ||
                          errno == EEXIST;
    if (done) return paths::remove_tree(directory, marker);
    refused = true;
    return errno == ENOSPC ? posix::failure("create the overlayfs whiteout for " + name) : core::ok_status();
  }
};

}  // namespace

Status unpack_confined(int archive, const std::string& directory, std::uint64_t bytes_max) {
  return extract_in_child(archive, directory, bytes_max, {});
}

Status unpack_layer(int archive, const std::string& directory, std::uint64_t bytes_max) {
  TRY(posix::make_directories(directory, 0755));
  TRY(const auto root, paths::open_root(directory));
  TRY(const auto implied, paths::create_file(root.number(), kLayerImplied, 0600));
  TRY(const auto links, paths::create_file(root.number(), kLayerLinks, 0600));
  TRY(extract_in_child(archive, directory + "/" + kLayerTree, bytes_max, {implied.number(), links.number()}));
  Conversion conversion;
  TRY(const auto tree, paths::find_directory({directory, kLayerTree}));
  TRY(conversion.walk(tree.number()));
  if (conversion.refused) TRY(posix::replace_file(directory, kLayerCopyOnly, "", false));
  return posix::replace_file(directory, kLayerBytes, std::to_string(conversion.bytes), false);
}

}  // namespace agent::client::images
