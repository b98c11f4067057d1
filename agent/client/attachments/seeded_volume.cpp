// SPDX-License-Identifier: MPL-2.0
#include "agent/client/attachments/seeded_volume.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <climits>
#include <cstdio>

#include "agent/client/paths/entries.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/digests/digest_stream.h"
#include "net/http/zip.h"

namespace agent::client {
namespace {

using core::model::SeedEntry;
using core::model::SeedRecord;

constexpr std::size_t kSeededPartBytes = 1 << 20;

// Some images take a folder over only if it has no file that they do not know. So the record is an extended
// attribute of the volume's directory, compressed with gzip, which travels with each copy of the volume as a
// file would. A file takes precedence: it has a record that does not fit, or that a node of release 0.6 has
// written.
constexpr const char* kSeedRecordAttribute = "user.nomad.seed";
// The volume may move to ext4, which has one block of 4 KiB for all attributes of a directory.
constexpr std::size_t kSeedAttributeBytes = 3072;
constexpr std::size_t kSeedAttributeTextBytes = 64 * kSeedAttributeBytes;  // a longer text is not tried

// Empty if there is none.
std::string text_of_seed_attribute(int root) {
  std::string packed(kSeedAttributeBytes, '\0');
  const auto size =
      ::getxattr(paths::through(root).c_str(), kSeedRecordAttribute, packed.data(), packed.size());
  if (size <= 0) return "";
  packed.resize(static_cast<std::size_t>(size));
  auto text = net::http::gunzip(packed);
  return text.ok() ? std::move(*text) : "";
}

// Parsing takes memory for each value, and a task can replace the record.
bool is_of_record_size(std::string_view text) {
  constexpr std::size_t kValuesPerEntry = 3, kVersions = 4;
  const auto values = std::ranges::count_if(text, [](char c) { return c == ',' || c == '[' || c == '{'; });
  return text.size() <= core::limits::kSeedRecordBytesMax &&
         static_cast<std::size_t>(values) <= kValuesPerEntry * kVersions * core::limits::kLargeFilesMax;
}

std::uint64_t size_of_open(int file) {
  struct stat info {};
  return ::fstat(file, &info) == 0 && S_ISREG(info.st_mode) ? static_cast<std::uint64_t>(info.st_size) : 0;
}

// Gives `take` the first `size` bytes.
template <class Take>
core::Status each_seeded_part(int file, std::uint64_t size, const Take& take) {
  for (std::uint64_t at = 0; at < size;) {
    const auto part = read_part(file, at, std::min<std::uint64_t>(kSeededPartBytes, size - at));
    if (part.empty()) return core::Error{core::Errc::io, "a file of the volume cannot be read to its end"};
    TRY(take(part));
    at += part.size();
  }
  return core::ok_status();
}

// Returns the number of bytes.
core::Result<std::uint64_t> copy_seeded_file(int in, int out, const std::string& shown) {
  const auto bytes = std::min(size_of_open(in), core::limits::kLargeBytesMax);
  TRY(each_seeded_part(in, bytes, [&](core::ByteView part) { return posix::write_all(out, part, shown); }));
  return bytes;
}

// Empty if it is no link.
std::string link_target_of(int found) {
  std::string target(PATH_MAX, '\0');
  target.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::readlinkat(found, "", target.data(), target.size()), 0)));
  return target;
}

}  // namespace

void SeededVolume::keep_inodes(const std::set<std::string>& paths) {
  for (const auto& file : files_.source->files())
    if (auto path = core::model::seed_path(files_.subpath, file.path);
        file.kind == core::model::ListedFile::Kind::file && paths.contains(path) &&
        paths::open_file(root_, path, O_RDONLY).ok())
      mounted_.insert(std::move(path));
}

// Without a record, each file that differs is a conflict.
SeedRecord SeededVolume::record() const {
  const auto bytes = size(core::model::kSeedRecordFile);
  const auto text = bytes == 0 ? text_of_seed_attribute(root_)
                    : bytes <= core::limits::kSeedRecordBytesMax
                        ? read(core::model::kSeedRecordFile, 0, bytes)
                        : "";
  if (!is_of_record_size(text)) return {};
  auto stored = core::from_json<SeedRecord>(text, {.bytes = text.size()});
  return stored.ok() ? std::move(*stored) : SeedRecord{};
}

std::string SeededVolume::content(const std::string& path) const {
  const auto found = paths::find(root_, path, paths::Links::last);
  if (!found.ok()) return found.error().code == core::Errc::not_found ? "" : SeedEntry::kOther;
  struct stat info {};
  if (::fstat(found->number(), &info) != 0) return SeedEntry::kOther;
  if (S_ISDIR(info.st_mode)) return SeedEntry::kFolder;
  if (S_ISLNK(info.st_mode)) return core::model::link_content(link_target_of(found->number()));
  const auto bytes = static_cast<std::uint64_t>(info.st_size);
  const auto file = paths::open_found(found->number(), O_RDONLY, path);
  if (!file.ok() || bytes > std::min(unread_, core::limits::kLargeBytesMax)) return SeedEntry::kOther;
  unread_ -= bytes;
  core::Sha256 sum;
  const auto whole = each_seeded_part(file->number(), bytes, [&](core::ByteView part) {
    sum.add(part);
    return core::ok_status();
  });
  // Reading a large file takes long enough for a task to write it.
  struct stat later {};
  const bool steady = whole.ok() && ::fstat(file->number(), &later) == 0 && later.st_size == info.st_size &&
                      later.st_mtim.tv_sec == info.st_mtim.tv_sec &&
                      later.st_mtim.tv_nsec == info.st_mtim.tv_nsec;
  return steady ? core::hex(sum.take()) : SeedEntry::kOther;
}

std::map<std::string, bool> SeededVolume::list(const std::string& path) const {
  std::map<std::string, bool> out;
  const auto folder = paths::find_directory(root_, path);
  if (!folder.ok()) return out;
  for (const auto& name : paths::list(folder->number()))
    if (struct stat info{}; ::fstatat(folder->number(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0)
      out[name] = S_ISDIR(info.st_mode);
  return out;
}

std::uint64_t SeededVolume::size(const std::string& path) const {
  const auto found = paths::find(root_, path);
  return found.ok() ? size_of_open(found->number()) : 0;
}

core::Bytes SeededVolume::read(const std::string& path, std::uint64_t offset, std::size_t length) const {
  const auto file = paths::open_file(root_, path, O_RDONLY);
  return file.ok() ? read_part(file->number(), offset, length) : "";
}

// False if the text is too long, or the file system has no such attributes.
bool SeededVolume::store_in_attribute(const std::string& text) const {
  if (text.size() > kSeedAttributeTextBytes) return false;
  const auto packed = net::http::gzip(text);
  return packed.ok() && packed->size() <= kSeedAttributeBytes &&
         ::setxattr(paths::through(root_).c_str(), kSeedRecordAttribute, packed->data(), packed->size(), 0) ==
             0;
}

// The attribute is made durable first.
core::Status SeededVolume::remove_record_file() const {
  TRY(paths::sync_directory(root_, "the volume"));
  if (::unlinkat(root_, core::model::kSeedRecordFile, 0) == 0)
    return paths::sync_directory(root_, "the volume");
  return errno == ENOENT ? core::ok_status()
                         : posix::failure(std::string("remove ") + core::model::kSeedRecordFile);
}

core::Status SeededVolume::hide_record() {
  const auto bytes = size(core::model::kSeedRecordFile);
  if (bytes == 0 || bytes > kSeedAttributeTextBytes) return core::ok_status();
  const auto text = read(core::model::kSeedRecordFile, 0, bytes);
  return text.size() == bytes && store_in_attribute(text) ? remove_record_file() : core::ok_status();
}

// The file belongs to the volume's owner, so that a task's `chown -R` and `tar` do not fail on it.
core::Status SeededVolume::store(const SeedRecord& record) {
  auto owner = owner_of(".").value_or(paths::Owner{});
  owner.mode = 0644;
  const auto text = core::to_compact_json(record);
  if (!is_of_record_size(text)) return core::Error{core::Errc::too_large, "too many files seed this volume"};
  if (store_in_attribute(text)) return remove_record_file();
  TRY(paths::replace_file(root_, core::model::kSeedRecordFile, text, owner, true));
  // Otherwise an outdated record would count again when a task removes the file.
  (void)::removexattr(paths::through(root_).c_str(), kSeedRecordAttribute);
  return core::ok_status();
}

core::Status SeededVolume::clear_stage() {
  return paths::remove_tree(root_, paths::split_last(core::client::kSeedStage).second);
}

// A file that is replaced keeps its owner, whom an entrypoint may have set.
core::Status SeededVolume::stage(const std::string& path, const std::string& staged) {
  const auto& file = listed(path);
  const auto replaced = owner_of(path);
  const auto owner = replaced ? paths::Owner{file.mode, replaced->uid, replaced->gid} : first_owner(path);
  const auto [above, name] = paths::split_last(staged);
  TRY(const auto folder, paths::make_directory(root_, above, {0700, {}, {}}));
  TRY(files_.source->write(file, folder.number(), name, owner));
  // A file that replaces another must look newer, also after a revert, or caches would keep the old one.
  return replaced ? core::ok_status() : set_time(folder.number(), name, path);
}

core::Status SeededVolume::rename(const std::string& from, const std::string& to) {
  const auto [stage_path, staged] = paths::split_last(from);
  const auto [above, name] = paths::split_last(to);
  TRY(const auto folder, paths::find_directory(root_, stage_path));
  TRY(const auto parent, paths::make_directory(root_, above, {0755, files_.use->uid, files_.use->gid}));
  return ::renameat(folder.number(), staged.c_str(), parent.number(), name.c_str()) == 0
             ? core::ok_status()
             : posix::failure("write " + to);
}

core::Status SeededVolume::copy(const std::string& from, const std::string& to) {
  TRY(const auto in, paths::open_file(root_, from, O_RDONLY));
  TRY(const auto out,
      owner_of(to) ? paths::open_file(root_, to, O_WRONLY) : paths::create_file(root_, to, 0600));
  TRY(const auto bytes, copy_seeded_file(in.number(), out.number(), to));
  return ::ftruncate(out.number(), static_cast<off_t>(bytes)) == 0 ? core::ok_status()
                                                                   : posix::failure("write " + to);
}

core::Status SeededVolume::keep_in_trash(const std::vector<std::string>& paths, bool overwritten) {
  return files_.add_to_trash([&](int entry) -> core::Status {
    for (const auto& path : paths) TRY(keep_file(path, entry, !overwritten));
    return core::ok_status();
  });
}

// A hard link takes no time and no room, but fails between file systems, as for a volume in the Btrfs pool.
core::Status SeededVolume::keep_file(const std::string& path, int entry, bool may_link) const {
  const auto found = paths::find(root_, path, paths::Links::last);
  if (!found.ok()) return found.error().code == core::Errc::not_found ? core::ok_status() : found.error();
  const auto [above, name] = paths::split_last(path);
  TRY(const auto from, paths::find_directory(root_, above));
  TRY(const auto to, paths::make_directory(entry, above, {0755, files_.use->uid, files_.use->gid}));
  if (may_link && paths::link_entry(from.number(), name, to.number(), name, path).ok())
    return core::ok_status();
  if (const auto target = link_target_of(found->number()); !target.empty())
    return ::symlinkat(target.c_str(), to.number(), name.c_str()) == 0 ? core::ok_status()
                                                                       : posix::failure("keep " + path);
  TRY(const auto in, paths::open_found(found->number(), O_RDONLY, path));
  TRY(const auto out, paths::create_file(to.number(), name, 0600));
  TRY(copy_seeded_file(in.number(), out.number(), path));
  return paths::set_owner(out.number(), owner_of(path).value_or(paths::Owner{0600, {}, {}}), path);
}

core::Status SeededVolume::remove(const std::string& path) {
  const auto [above, name] = paths::split_last(path);
  TRY(const auto parent, paths::find_directory(root_, above));
  const int how = paths::find_directory(parent.number(), name).ok() ? AT_REMOVEDIR : 0;
  return ::unlinkat(parent.number(), name.c_str(), how) == 0 || how != 0 ? core::ok_status()
                                                                         : posix::failure("remove " + path);
}

core::Status SeededVolume::set_mode(const std::string& path, std::uint32_t mode) {
  const auto found = paths::find(root_, path, paths::Links::last);
  return found.ok() ? paths::set_owner(found->number(), {mode, {}, {}}, path)
                    : core::ok_status();  // a task was faster
}

// The agent creates volumes and subpaths with this owner and mode.
core::Status SeededVolume::claim(const std::string& path) {
  const auto owner = owner_of(path);
  const auto found = paths::find_directory(root_, path);
  if (!found.ok() || !owner) return core::ok_status();
  if (owner->uid == ::geteuid() && owner->mode == 0755)
    TRY(paths::set_owner(found->number(), first_owner(path), path));
  const auto [above, name] = paths::split_last(path);
  TRY(const auto parent, paths::find_directory(root_, above));
  return set_time(parent.number(), name, path);
}

const core::model::ManifestFile* SeededVolume::described(const std::string& path) const {
  return files_.manifest != nullptr ? files_.manifest->find(listed(path).path) : nullptr;
}

// The block's uid and gid stand for the owner of the mounted folder, who may not exist in the container. An
// agent that is not root cannot give files to others, and must be able to enter its folders.
paths::Owner SeededVolume::first_owner(const std::string& path) const {
  paths::Owner out{listed(path).mode, files_.use->uid, files_.use->gid};
  const auto* file = described(path);
  if (file == nullptr || ::geteuid() != 0) return out;
  const auto& top = files_.manifest->files.front();
  if (file->uid != top.uid) out.uid = file->uid;
  if (file->uid != top.uid || file->gid != top.gid) out.gid = file->gid;
  if (files_.use->perms.empty()) out.mode = file->mode;
  return out;
}

core::Status SeededVolume::set_time(int folder, const std::string& name, const std::string& path) const {
  const auto* file = described(path);
  if (file == nullptr) return core::ok_status();
  const timespec times[] = {{0, UTIME_OMIT}, {file->seconds, file->nanoseconds}};
  // An agent that is not root may not set the time of a folder that a task owns.
  return ::utimensat(folder, name.c_str(), times, AT_SYMLINK_NOFOLLOW) == 0 || errno == EPERM
             ? core::ok_status()
             : posix::failure("set the time of " + path);
}

const core::model::ListedFile& SeededVolume::listed(const std::string& path) const {
  const auto name = path.substr(std::min(path.size(), core::model::seed_path(files_.subpath, "").size() + 1));
  const auto& all = files_.source->files();
  const auto found = std::ranges::lower_bound(all, name, {}, &core::model::ListedFile::path);
  ASSERT(found != all.end());
  return *found;
}

std::optional<paths::Owner> SeededVolume::owner_of(const std::string& path) const {
  const auto found = paths::find(root_, path);
  struct stat info {};
  if (!found.ok() || ::fstat(found->number(), &info) != 0) return std::nullopt;
  return paths::Owner{info.st_mode & 0777, info.st_uid, info.st_gid};
}

}  // namespace agent::client
