// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/images/layer.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <clocale>
#include <map>
#include <memory>

#include "agent/client/artifacts/confinement.h"
#include "agent/client/executor/in_child.h"
#include "agent/client/executor/rootfs.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"

namespace agent::client::images {
namespace {

using core::Errc;
using core::Error;
using core::Status;

constexpr std::uint64_t kOwnerCapabilities =
    1U << CAP_CHOWN | 1U << CAP_DAC_OVERRIDE | 1U << CAP_FOWNER | 1U << CAP_FSETID | 1U << CAP_SETFCAP;
constexpr std::uint64_t kBytesPerEntry = 4096;  // so that the limit also ends a flood of empty files

// "/a/b"; empty for the archive's root.
core::Result<std::string> entry_path(const char* name) {
  std::string out;
  const auto parts = core::ascii::fields(name == nullptr ? "" : name, "/");
  if (parts.size() > core::limits::kLayerDepthMax)
    return Error{Errc::too_large, "an archive entry is nested too deeply"};
  for (const auto part : parts) {
    if (part == ".." || part == ".wh..." || part == ".wh.." || part == ".wh.")
      return Error{Errc::denied,
                   "archive entry " + core::quoted(name) + " escapes the destination directory"};
    if (part != ".") (out += '/') += part;
  }
  return out;
}

// The extraction runs alone, with the target as its root: nothing changes between a check and its use.
class Extraction {
 public:
  Extraction(int root, std::uint64_t bytes_max) : root_(root), left_(bytes_max), bytes_max_(bytes_max) {}

  Status run(int file) {
    archive_read_support_filter_gzip(in_.get());
    archive_read_support_filter_zstd(in_.get());
    archive_read_support_format_tar(in_.get());
    archive_read_support_format_empty(in_.get());
    TRY(check(archive_read_open_fd(in_.get(), file, 1 << 18)));
    for (archive_entry* entry = nullptr;;) {
      const int next = archive_read_next_header(in_.get(), &entry);
      if (next == ARCHIVE_EOF) break;
      TRY(check(next));
      TRY(take(entry));
    }
    for (const auto& [path, time] : directory_times_) set_time(path, time);
    return core::ok_status();
  }

 private:
  Status check(int code) const {
    if (code == ARCHIVE_OK || code == ARCHIVE_WARN) return core::ok_status();
    const char* words = archive_error_string(in_.get());
    return Error{Errc::corrupt,
                 std::string("the archive is damaged: ") + (words == nullptr ? "not an archive" : words)};
  }

  Status spend(std::uint64_t bytes) {
    if (bytes > left_)
      return Error{Errc::too_large,
                   "the archive is larger than " + std::to_string(bytes_max_) + " bytes when unpacked"};
    left_ -= bytes;
    return core::ok_status();
  }

  Status make_parents(const std::string& path) {
    const auto parent = path.substr(0, path.rfind('/'));
    if (parent.empty() || parent == checked_) return core::ok_status();
    const auto found = paths::find_directory(root_, parent);
    if (!found.ok() && found.error().code != Errc::not_found)
      return Error{Errc::denied,
                   "archive entry " + core::quoted(path) + " has a link or a file as a parent directory"};
    if (!found.ok()) {
      TRY(make_parents(parent));
      TRY(spend(kBytesPerEntry));
      if (::mkdir(parent.c_str(), 0755) != 0 || ::chown(parent.c_str(), 0, 0) != 0)
        return posix::failure("mkdir " + parent);
    }
    checked_ = parent;
    return core::ok_status();
  }

  // An archive may have a name twice; the last counts.
  Status make_room(const std::string& path, bool directory) {
    struct stat info {};
    if (::lstat(path.c_str(), &info) != 0 || (directory && S_ISDIR(info.st_mode))) return core::ok_status();
    checked_.clear();
    directory_times_.erase(path);
    return (S_ISDIR(info.st_mode) ? ::rmdir(path.c_str()) : ::unlink(path.c_str())) == 0
               ? core::ok_status()
               : posix::failure("replace " + path);
  }

  Status take(archive_entry* entry) {
    TRY(const auto path, entry_path(archive_entry_pathname(entry)));
    TRY(spend(kBytesPerEntry));
    const auto type = archive_entry_filetype(entry);
    if (path.empty() || S_ISCHR(type) || S_ISBLK(type) || S_ISSOCK(type)) return core::ok_status();
    TRY(make_parents(path));
    TRY(make_room(path, S_ISDIR(type)));
    if (const char* link = archive_entry_hardlink(entry)) {
      TRY(const auto first, entry_path(link));
      if (paths::find(root_, first, paths::Links::last).ok() && ::link(first.c_str(), path.c_str()) == 0)
        return core::ok_status();
      return Error{Errc::denied,
                   "archive entry " + core::quoted(path) + " is a hard link to a file outside the archive"};
    }
    const char* target = archive_entry_symlink(entry);
    if (S_ISREG(type))
      TRY(write_content(entry, path));
    else if (S_ISDIR(type)
                 ? ::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST
                 : (target != nullptr ? ::symlink(target, path.c_str()) : ::mkfifo(path.c_str(), 0600)) != 0)
      return posix::failure("create " + path);
    return set_attributes(entry, path);
  }

  Status write_content(archive_entry* entry, const std::string& path) {
    TRY(spend(static_cast<std::uint64_t>(archive_entry_size(entry))));
    TRY(const auto file, paths::create_file(root_, path, 0600));
    for (la_int64_t end = 0;;) {
      const void* data = nullptr;
      std::size_t size = 0;
      la_int64_t offset = 0;
      const int next = archive_read_data_block(in_.get(), &data, &size, &offset);
      if (next == ARCHIVE_EOF)  // a sparse file may end with a hole
        return end == archive_entry_size(entry) || ::ftruncate(file.number(), archive_entry_size(entry)) == 0
                   ? core::ok_status()
                   : posix::failure("write " + path);
      TRY(check(next));
      if (offset != end && ::lseek(file.number(), offset, SEEK_SET) < 0)
        return posix::failure("write " + path);
      TRY(posix::write_all(file.number(), {static_cast<const char*>(data), size}, path));
      end = offset + static_cast<la_int64_t>(size);
    }
  }

  // A change of owner clears set-user-id bits and file capabilities, so it comes first.
  Status set_attributes(archive_entry* entry, const std::string& path) {
    const auto uid = archive_entry_uid(entry), gid = archive_entry_gid(entry);
    if (std::min(uid, gid) < 0 || std::max(uid, gid) >= UINT32_MAX)
      return Error{Errc::corrupt, "archive entry " + core::quoted(path) + " has no valid owner"};
    if (::lchown(path.c_str(), static_cast<uid_t>(uid), static_cast<gid_t>(gid)) != 0)
      return posix::failure("chown " + path);
    if (archive_entry_symlink(entry) == nullptr && ::chmod(path.c_str(), archive_entry_perm(entry)) != 0)
      return posix::failure("chmod " + path);
    const char* name = nullptr;
    const void* value = nullptr;
    std::size_t size = 0;
    // The kernel refuses attributes that would control overlayfs; some file systems support no attributes.
    for (archive_entry_xattr_reset(entry);
         archive_entry_xattr_next(entry, &name, &value, &size) == ARCHIVE_OK;)
      if (::lsetxattr(path.c_str(), name, value, size, 0) != 0 && errno == ENOSPC)
        return posix::failure("set attributes of " + path);
    const timespec time{archive_entry_mtime(entry), archive_entry_mtime_nsec(entry)};
    if (S_ISDIR(archive_entry_filetype(entry)))
      directory_times_[path] = time;
    else
      set_time(path, time);
    return core::ok_status();
  }

  void set_time(const std::string& path, const timespec& time) const {
    ::utimensat(root_, path.c_str(), std::array{time, time}.data(), AT_SYMLINK_NOFOLLOW);
  }

  int root_;
  std::uint64_t left_, bytes_max_;
  std::unique_ptr<archive, int (*)(archive*)> in_{archive_read_new(), archive_read_free};
  std::string checked_;  // a directory without a link in its path
  std::map<std::string, timespec> directory_times_;
};

Status extract_here(int archive, const std::string& directory, std::uint64_t bytes_max, int parent) {
  // libarchive converts names to the locale's encoding.
  if (const auto utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr)) ::uselocale(utf8);
  if (::lseek(archive, 0, SEEK_SET) != 0) return posix::failure("read an archive");
  if (::chroot(directory.c_str()) != 0 || ::chdir("/") != 0 || ::unshare(CLONE_NEWNET) != 0)
    return posix::failure("enter " + directory);
  ::close(STDIN_FILENO);
  ::close(STDOUT_FILENO);
  ::umask(0);
  TRY(give_up_rights(Identity{kUnprivilegedId, kUnprivilegedId, {}}, parent, {}, kOwnerCapabilities));
  const rlimit none{0, 0};  // no process of it may be left when the parent walks the files
  if (::setrlimit(RLIMIT_NPROC, &none) != 0) return posix::failure("set the process limit");
  TRY(const auto root, paths::open_root("/"));
  return Extraction(root.number(), bytes_max).run(archive);
}

// Replaces the archive's markers for what a layer deletes with those of overlayfs.
struct Conversion {
  std::uint64_t bytes = 0;
  bool refused = false;  // by the file system; the markers stay

  Status walk(int directory) {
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
  TRY(posix::make_directories(directory, 0755));
  return in_child([&, parent = ::getpid()] { return extract_here(archive, directory, bytes_max, parent); });
}

Status unpack_layer(int archive, const std::string& directory, std::uint64_t bytes_max) {
  TRY(unpack_confined(archive, directory + "/" + kLayerTree, bytes_max));
  Conversion conversion;
  TRY(const auto tree, paths::find_directory({directory, kLayerTree}));
  TRY(conversion.walk(tree.number()));
  if (conversion.refused) TRY(posix::replace_file(directory, kLayerCopyOnly, "", false));
  return posix::replace_file(directory, kLayerBytes, std::to_string(conversion.bytes), false);
}

}  // namespace agent::client::images
