// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/tree_receiver.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "agent/client/copy/attributes.h"
#include "agent/client/paths/entries.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/limits/volume_moves.h"

namespace agent::client::copy {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

// Reading changes the time of access, and file systems differ in the precision of times.
core::Digest digest_of_entry(Entry entry) {
  entry.accessed = {};
  entry.modified.nanoseconds = 0;
  return core::digest({encode(entry)});
}

// Zeros and holes read the same.
void chain_sums(core::Digest& content, const Sums& sums) {
  for (const auto& [block, sum] : sums)
    if (sum != core::Digest{}) content = core::chain(content, {std::to_string(block), sum.view()});
}

Status write_at(int file, std::uint64_t offset, core::ByteView data) {
  while (!data.empty()) {
    const auto n = ::pwrite(file, data.data(), data.size(), static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return posix::failure("write");
    offset += static_cast<std::uint64_t>(n);
    data.remove_prefix(static_cast<std::size_t>(n));
  }
  return core::ok_status();
}

Status punch(int file, std::uint64_t from, std::uint64_t to, std::uint64_t size) {
  if (from >= std::min(to, size) || ::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                                static_cast<off_t>(from), static_cast<off_t>(to - from)) == 0)
    return core::ok_status();
  if (errno != EOPNOTSUPP) return posix::failure("make a hole");
  return write_at(file, from, std::string(std::min(to, size) - from, '\0'));
}

// A file that has grown since it was listed is cut to the listed size.
Status write_range(int file, std::uint64_t size, const Range& range, const std::vector<Extent>& extents) {
  auto at = range.from * kBlockBytes;
  const auto end = range.to * kBlockBytes;
  for (const auto& extent : extents) {
    if (extent.offset < at || extent.offset > end || extent.data.size() > end - extent.offset)
      return Error{Errc::corrupt, "the source has sent other data than was asked for"};
    TRY(punch(file, at, extent.offset, size));
    if (extent.offset < size) TRY(write_at(file, extent.offset, extent.data.substr(0, size - extent.offset)));
    at = extent.offset + extent.data.size();
  }
  return punch(file, at, end, size);
}

std::vector<std::vector<Range>> into_reads(const std::vector<Range>& blocks) {
  std::vector<std::vector<Range>> reads;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    auto& read = i % kBlocksPerRead == 0 ? reads.emplace_back() : reads.back();
    if (!read.empty() && read.back().entry == blocks[i].entry && read.back().to == blocks[i].from)
      read.back().to = blocks[i].to;
    else
      read.push_back(blocks[i]);
  }
  return reads;
}

}  // namespace

Status TreeReceiver::begin() {
  at_ = {};
  expected_.clear();
  inodes_.clear();
  directories_.clear();
  unsettled_.clear();
  sums_.sweep();
  TRY(base_, paths::find_directory(tree_.base));
  return core::ok_status();
}

// A copy that cannot be completed must not fill the disk for the other tasks of the node.
Status TreeReceiver::check_room(std::uint64_t bytes) {
  struct statvfs disk {};
  if (room_checked_ || !tree_.is_volume() || ::fstatvfs(base_.number(), &disk) != 0) return core::ok_status();
  TRY(const auto own, list_tree(tree_));
  const std::uint64_t free = disk.f_bavail * disk.f_frsize;
  if (disk.f_blocks > 0 && bytes > own.bytes + free)
    return Error{Errc::no_space, "the volume needs " + std::to_string((bytes >> 20) + 1) +
                                     " MiB, and the target has " + std::to_string((own.bytes + free) >> 20) +
                                     " MiB free"};
  room_checked_ = true;
  return core::ok_status();
}

// An entry must be new, and in a directory that this pass has made.
Status TreeReceiver::check_path(const Entry& entry) const {
  const auto most = tree_.is_volume() ? core::limits::kMovedEntriesMax : core::limits::kMigratedEntriesMax;
  if (expected_.size() >= most) return Error{Errc::too_large, "the source sends too many files"};
  if (expected_.empty() && tree_.is_volume() && entry.path == kWholeTree && S_ISDIR(entry.mode))
    return core::ok_status();
  const auto slash = entry.path.rfind('/');
  const auto above = entry.path.substr(0, slash), name = entry.path.substr(slash + 1);
  const auto parent = expected_.find(above);
  const bool inside = parent != expected_.end()
                          ? parent->second.is_directory
                          : !tree_.is_volume() && std::ranges::count(tree_.roots, above) > 0;
  const auto first = expected_.find(entry.same_as);
  if (slash != std::string::npos && inside && !name.empty() && name != "." && name != ".." &&
      !expected_.contains(entry.path) &&
      std::ranges::count(entry.path, '/') <= core::limits::kRemovedDepthMax / 2 &&
      (entry.same_as.empty() ||
       (first != expected_.end() && !first->second.is_directory && !S_ISDIR(entry.mode))))
    return core::ok_status();
  return Error{Errc::denied, entry.path + " is outside the directories that are copied"};
}

Status TreeReceiver::make(int parent, const std::string& name, const Entry& entry) {
  TRY(paths::remove_tree(parent, name));
  const auto type = entry.mode & S_IFMT;
  if (type != S_IFDIR && type != S_IFLNK && type != S_IFREG && type != S_IFIFO && type != S_IFCHR)
    return Error{Errc::denied, entry.path + " is of a type that is not copied"};
  const int made = type == S_IFDIR   ? ::mkdirat(parent, name.c_str(), S_IRWXU)
                   : type == S_IFLNK ? ::symlinkat(entry.target.c_str(), parent, name.c_str())
                                     : ::mknodat(parent, name.c_str(), type | S_IRUSR | S_IWUSR, 0);
  return made == 0 ? core::ok_status() : posix::failure("create " + entry.path);
}

Status TreeReceiver::link(int parent, const std::string& name, const Entry& entry) {
  const auto [above, first] = paths::split_last(entry.same_as);
  TRY(const auto beside, paths::find_directory(base_.number(), above));
  struct stat file {
  }, own{};
  if (::fstatat(beside.number(), first.c_str(), &file, AT_SYMLINK_NOFOLLOW) != 0)
    return posix::failure("stat " + entry.same_as);
  if (::fstatat(parent, name.c_str(), &own, AT_SYMLINK_NOFOLLOW) == 0 && own.st_ino == file.st_ino)
    return core::ok_status();
  auto* known = sums_.find(file);
  TRY(paths::remove_tree(parent, name));
  TRY(paths::link_entry(beside.number(), first, parent, name, entry.path));
  if (::fstatat(parent, name.c_str(), &own, AT_SYMLINK_NOFOLLOW) != 0)
    return posix::failure("link " + entry.path);
  BlockSums::restamp(known, own);
  return core::ok_status();
}

Status TreeReceiver::place(const Entry& entry) {
  TRY(check_path(entry));
  expected_[entry.path] = {digest_of_entry(entry), {}, S_ISDIR(entry.mode)};
  const auto [above, name] = paths::split_last(entry.path);
  TRY(const auto parent, paths::find_directory(base_.number(), above));
  if (!entry.same_as.empty()) return link(parent.number(), name, entry);
  struct stat info {};
  auto is = read_entry(parent.number(), name, entry.path, info);
  // An inode that another entry has taken was a hard link, and is none any more.
  if (!is.ok() || (is->mode & S_IFMT) != (entry.mode & S_IFMT) || is->target != entry.target ||
      inodes_.contains(info.st_ino)) {
    if (entry.path == kWholeTree)
      return is.ok() ? Error{Errc::corrupt, "the copy is no directory"} : is.error();
    TRY(make(parent.number(), name, entry));
    is = read_entry(parent.number(), name, entry.path, info);
    if (!is.ok()) return is.error();
  }
  if (!S_ISDIR(entry.mode)) {
    if (info.st_nlink > 1) inodes_.insert(info.st_ino);
    return S_ISREG(entry.mode) && is->size != entry.size ? resize(entry) : core::ok_status();
  }
  directories_.push_back(entry);
  if (::geteuid() != 0 && (is->mode & S_IRWXU) != S_IRWXU)
    return paths::set_whole_mode(parent.number(), name, is->mode | S_IRWXU, entry.path);
  return core::ok_status();
}

// An agent that is not root must first allow itself to write.
Result<paths::Descriptor> TreeReceiver::open_to_write(const std::string& path) {
  auto file = open_untouched(base_.number(), path, O_RDWR);
  if (file.ok() || file.error().code != Errc::permission) return file;
  TRY(const auto found, paths::find(base_.number(), path));
  TRY(paths::set_owner(found.number(), {.mode = S_IRUSR | S_IWUSR, .uid = {}, .gid = {}}, path));
  return open_untouched(base_.number(), path, O_RDWR);
}

Status TreeReceiver::resize(const Entry& entry) {
  TRY(const auto file, open_to_write(entry.path));
  struct stat info {};
  auto* known = ::fstat(file.number(), &info) == 0 ? sums_.find(info) : nullptr;
  if (::ftruncate(file.number(), static_cast<off_t>(entry.size)) != 0 || ::fstat(file.number(), &info) != 0)
    return posix::failure("resize " + entry.path);
  BlockSums::restamp(known, info);
  return core::ok_status();
}

Status TreeReceiver::compare(const Part& part, std::vector<Range>& wanted) {
  TRY(const auto file, open_untouched(base_.number(), part.entry.path, O_RDONLY));
  Sums own;
  std::int64_t budget = INT64_MAX;
  TRY(sums_.add(file.number(), part.range.from, part.range.to, BlockSums::Keep::always, budget, own));
  std::set<std::uint64_t> blocks;
  for (const auto& [block, sum] : part.sums)
    if (const auto same = own.extract(block); !same || same.mapped() != sum) blocks.insert(block);
  for (const auto& [block, sum] : own) blocks.insert(block);
  for (const auto block : blocks) wanted.push_back({part.range.entry, block, block + 1});
  chain_sums(expected_.at(part.entry.path).content, part.sums);
  return core::ok_status();
}

Result<TreeReceiver::Wanted> TreeReceiver::take(core::ByteView answer) {
  TRY(auto batch, decode_batch(answer));
  TRY(check_room(batch.bytes));
  TRY(settle_batch());
  std::vector<Range> wanted;
  const Error disorder{Errc::corrupt, "the source has sent its files out of order"};
  for (auto& part : batch.parts) {
    const auto& range = part.range;
    if (Position{range.entry, range.from} != at_) return disorder;
    if (range.from == 0) {
      if (disarms_) part.entry = disarmed(std::move(part.entry));
      TRY(place(part.entry));
      if (!S_ISDIR(part.entry.mode) && part.entry.same_as.empty()) unsettled_[range.entry] = part.entry;
    }
    const auto file = unsettled_.find(range.entry);
    const auto blocks =
        file != unsettled_.end() && S_ISREG(file->second.mode) ? blocks_of(file->second.size) : 0;
    if (range.to > blocks || (range.to == range.from && blocks > 0)) return disorder;
    if (blocks > 0) {
      part.entry.path = file->second.path;
      TRY(compare(part, wanted));
    }
    at_ = range.to < blocks ? Position{range.entry, range.to} : Position{range.entry + 1, 0};
  }
  if (batch.next ? *batch.next != at_ : at_.block != 0) return disorder;
  return Wanted{into_reads(wanted), batch.next};
}

// The sums of what was written come from reading it back.
Result<std::uint64_t> TreeReceiver::write(const std::vector<Range>& ranges, core::ByteView answer) {
  TRY(const auto extents, decode_extents(answer));
  if (extents.size() != ranges.size()) return Error{Errc::corrupt, "the source has sent too little data"};
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    const auto& entry = unsettled_.at(ranges[i].entry);
    TRY(const auto file, open_to_write(entry.path));
    struct stat info {};
    auto* known = ::fstat(file.number(), &info) == 0 ? sums_.find(info) : nullptr;
    auto written = write_range(file.number(), entry.size, ranges[i], extents[i]);
    if (written.ok() && known != nullptr)
      written = sums_.refresh(*known, file.number(), ranges[i].from, ranges[i].to);
    if (!written.ok()) {
      sums_.clear();
      return core::within(entry.path, written.error());
    }
    if (::fstat(file.number(), &info) == 0) BlockSums::restamp(known, info);
    // Starts the disk early, so that the end of the pass does not wait for all of it.
    if (entry.size > kBlockBytes) (void)::sync_file_range(file.number(), 0, 0, SYNC_FILE_RANGE_WRITE);
    for (const auto& extent : extents[i]) bytes += extent.data.size();
  }
  return bytes;
}

Status TreeReceiver::settle(const Entry& entry) {
  const auto [above, name] = paths::split_last(entry.path);
  TRY(const auto parent, paths::find_directory(base_.number(), above));
  struct stat info {};
  TRY(const auto is, read_entry(parent.number(), name, entry.path, info));
  auto* known = sums_.find(info);
  TRY(set_attributes(parent.number(), name, is, entry, tree_.is_volume()));
  if (known != nullptr && ::fstatat(parent.number(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0)
    BlockSums::restamp(known, info);
  return core::ok_status();
}

Status TreeReceiver::settle_batch() {
  for (auto at = unsettled_.begin(); at != unsettled_.end() && at->first < at_.entry;
       at = unsettled_.erase(at))
    TRY(settle(at->second));
  return core::ok_status();
}

Status TreeReceiver::remove_others(const std::string& directory) {
  TRY(const auto found, paths::find_directory(base_.number(), directory));
  TRY(const auto names, names_in(found.number(), directory));
  for (const auto& name : names)
    if (!expected_.contains(directory + "/" + name)) TRY(paths::remove_tree(found.number(), name));
  return core::ok_status();
}

Status TreeReceiver::verify() {
  TRY(const auto own, list_tree(tree_));
  std::size_t found = 0;
  for (const auto& entry : own.entries) {
    const auto expected = expected_.find(entry.path);
    if (expected == expected_.end() && !tree_.is_volume()) continue;  // the payload of a dispatch
    ++found;
    if (expected == expected_.end() ||
        (tree_.is_volume() && expected->second.entry != digest_of_entry(entry)))
      return Error{Errc::corrupt, "the copy of " + entry.path + " has other attributes than the source"};
    core::Digest content;
    if (entry.size > 0 && entry.same_as.empty()) {
      TRY(const auto file, open_untouched(base_.number(), entry.path, O_RDONLY));
      Sums sums;
      std::int64_t budget = INT64_MAX;
      TRY(sums_.add(file.number(), 0, blocks_of(entry.size), BlockSums::Keep::always, budget, sums));
      chain_sums(content, sums);
    }
    if (content != expected->second.content)
      return Error{Errc::corrupt, "the copy of " + entry.path + " has other contents than the source"};
  }
  if (found != expected_.size()) return Error{Errc::corrupt, "the copy lacks files of the source"};
  return core::ok_status();
}

Status TreeReceiver::finish(bool verifies) {
  if (tree_.is_volume() && expected_.empty()) return Error{Errc::corrupt, "the source has sent nothing"};
  TRY(settle_batch());
  for (const auto& directory : directories_)
    if (tree_.is_volume()) TRY(remove_others(directory.path));
  for (auto at = directories_.rbegin(); at != directories_.rend(); ++at) TRY(settle(*at));
  // One call for the file system costs far less than one for each of many small files.
  TRY(const auto base, paths::open_found_directory(base_.number(), "the copy"));
  auto done = ::syncfs(base.number()) == 0 ? core::ok_status() : posix::failure("sync the copy");
  if (done.ok() && verifies) done = verify();
  if (!done.ok()) sums_.clear();
  base_ = paths::Descriptor(-1);
  return done;
}

}  // namespace agent::client::copy
