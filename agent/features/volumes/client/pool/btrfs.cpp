// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/pool/btrfs.h"

#include <endian.h>
#include <fcntl.h>
#include <linux/btrfs.h>
#include <linux/btrfs_tree.h>
#include <linux/magic.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <unistd.h>

#include <csignal>
#include <cstring>

#include "agent/client/executor/attended.h"
#include "agent/client/networks/program.h"
#include "agent/client/paths/entries.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"

namespace agent::client::pool {
namespace {

// Timeouts for `btrfs send` and `btrfs receive`. The thread has other volumes to serve, and a bad stream
// could block the receiver for ever.
constexpr int kSenderPollMs = 100, kReceiverTimeoutMs = 60'000;
constexpr int kPipeBytes = 1 << 20;
constexpr std::size_t kChunkBytes = 4 << 20, kErrorTailBytes = 400;

bool is_ready(int descriptor, short event, int within_ms) {
  pollfd ready{descriptor, event, 0};
  int count = 0;
  while ((count = ::poll(&ready, 1, within_ms)) < 0 && errno == EINTR) {
  }
  return count > 0;
}

core::Status control_entry(int parent, unsigned long request, const std::string& name, const char* verb) {
  btrfs_ioctl_vol_args arguments{};
  name.copy(arguments.name, sizeof arguments.name - 1);
  return control(parent, request, &arguments, verb + (" the subvolume " + name));
}

}  // namespace

bool is_btrfs(int directory) {
  struct statfs info {};
  return ::fstatfs(directory, &info) == 0 && info.f_type == BTRFS_SUPER_MAGIC;
}

core::Status control(int directory, unsigned long request, void* argument, const std::string& what) {
  TRY(const auto open, paths::open_found_directory(directory, what));
  return ::ioctl(open.number(), request, argument) == 0 ? core::ok_status() : posix::failure(what);
}

core::Status commit(int directory) {
  return control(directory, BTRFS_IOC_SYNC, nullptr, "sync the Btrfs pool");
}

core::Status make_subvolume(int parent, const std::string& name) {
  return control_entry(parent, BTRFS_IOC_SUBVOL_CREATE, name, "create");
}

core::Status make_snapshot(int source, int parent, const std::string& name, bool read_only) {
  btrfs_ioctl_get_subvol_rootref_args inner{};
  TRY(control(source, BTRFS_IOC_GET_SUBVOL_ROOTREF, &inner, "list subvolumes"));
  if (inner.num_items > 0)
    return core::Error{core::Errc::rejected,
                       "a task has made a Btrfs subvolume in the volume, which a snapshot would lack; `btrfs "
                       "subvolume list` names it"};
  TRY(const auto open, paths::open_found_directory(source, name));
  btrfs_ioctl_vol_args_v2 arguments{};
  arguments.fd = open.number();
  arguments.flags = read_only ? BTRFS_SUBVOL_RDONLY : 0;
  name.copy(arguments.name, sizeof arguments.name - 1);
  return control(parent, BTRFS_IOC_SNAP_CREATE_V2, &arguments, "take a snapshot");
}

core::Status check_received(int subvolume) {
  std::uint64_t flags = 0;
  TRY(control(subvolume, BTRFS_IOC_SUBVOL_GETFLAGS, &flags, "read the flags of the received snapshot"));
  if ((flags & BTRFS_SUBVOL_RDONLY) != 0) return core::ok_status();
  return core::Error{core::Errc::corrupt, "the stream of the snapshot has ended too early"};
}

core::Status remove_snapshots(int parent, const std::string& name) {
  if (control_entry(parent, BTRFS_IOC_SNAP_DESTROY, name, "delete").ok()) return core::ok_status();
  if (const auto folder = paths::find_directory(parent, name); folder.ok())
    for (const auto& inside : paths::list(folder->number()))
      (void)control_entry(folder->number(), BTRFS_IOC_SNAP_DESTROY, inside, "delete");
  return paths::remove_tree(parent, name);
}

// The search goes through a range of keys, so it also returns the items of other types between its ends.
core::Result<std::uint64_t> add_extents(int subvolume, std::unordered_set<std::uint64_t>& seen) {
  // The layout of an item for an extent. Older headers of Linux do not declare it.
  constexpr std::size_t kTypeAt = 20, kAddressAt = 21, kBytesAt = 29, kItemBytes = 53;
  constexpr char kInline = 0;
  const auto number_at = [](const char* place) {
    std::uint64_t number = 0;
    std::memcpy(&number, place, sizeof number);
    return le64toh(number);
  };
  TRY(const auto open, paths::open_found_directory(subvolume, "a snapshot"));
  btrfs_ioctl_search_args search{};
  auto& key = search.key;
  key.max_objectid = BTRFS_LAST_FREE_OBJECTID;
  key.max_type = UINT8_MAX;
  key.max_offset = key.max_transid = UINT64_MAX;
  std::uint64_t bytes = 0;
  for (;;) {
    key.nr_items = UINT32_MAX;
    if (::ioctl(open.number(), BTRFS_IOC_TREE_SEARCH, &search) != 0)
      return posix::failure("measure a snapshot");
    if (key.nr_items == 0) return bytes;
    btrfs_ioctl_search_header header{};
    const char* item = search.buf;
    for (std::uint32_t i = 0; i < key.nr_items; ++i, item += header.len) {
      std::memcpy(&header, item, sizeof header);
      item += sizeof header;
      if (header.type == BTRFS_EXTENT_DATA_KEY && header.len >= kItemBytes && item[kTypeAt] != kInline &&
          seen.insert(number_at(item + kAddressAt)).second)
        bytes += number_at(item + kBytesAt);
    }
    key.min_objectid = header.objectid;
    key.min_offset = header.offset + 1;
    key.min_type = header.type + (key.min_offset == 0 ? 1 : 0);
  }
}

core::Result<std::unique_ptr<Stream>> Stream::start(std::vector<std::string> arguments, bool receives) {
  std::unique_ptr<Stream> self(new Stream());
  self->name_ = "btrfs " + arguments.at(0);
  arguments.insert(arguments.begin(), find_system_program("btrfs"));
  if (arguments.front().empty()) return core::Error{core::Errc::not_found, "btrfs-progs is not installed"};
  self->errors_ = paths::Descriptor(::memfd_create("btrfs", MFD_CLOEXEC));
  const int errors = self->errors_.number();
  int ends[2];
  if (errors < 0 || ::pipe2(ends, O_CLOEXEC) != 0) return posix::failure("start " + self->name_);
  const paths::Descriptor theirs(ends[receives ? 0 : 1]);
  self->pipe_ = paths::Descriptor(ends[receives ? 1 : 0]);
  ::fcntl(self->pipe_.number(), F_SETPIPE_SZ, kPipeBytes);
  ::fcntl(self->pipe_.number(), F_SETFL, O_NONBLOCK);
  TRY(self->child_, net::uv::Child::start(
                        {std::move(arguments),
                         std::vector<std::string>(),
                         {receives ? theirs.number() : errors, receives ? errors : theirs.number(), errors},
                         net::uv::Child::Own::group}));
  return self;
}

core::Result<std::optional<std::string>> Stream::read() {
  std::string data(kChunkBytes, '\0');
  std::size_t size = 0;
  while (size < data.size() && is_ready(pipe_.number(), POLLIN, kSenderPollMs)) {
    const auto count = ::read(pipe_.number(), data.data() + size, data.size() - size);
    if (count < 0) return posix::failure("read from " + name_);
    if (count == 0 && size > 0) break;
    if (count == 0) {
      TRY(finish());
      return std::optional<std::string>();
    }
    size += static_cast<std::size_t>(count);
  }
  data.resize(size);
  return std::optional(std::move(data));
}

core::Status Stream::write(std::string_view data) {
  while (!data.empty()) {
    if (!is_ready(pipe_.number(), POLLOUT, kReceiverTimeoutMs))
      return core::Error{core::Errc::io, name_ + " takes no more data"};
    const auto count = ::write(pipe_.number(), data.data(), data.size());
    if (count < 0 && errno != EAGAIN) {
      TRY(finish());
      return core::Error{core::Errc::corrupt, "the stream of the snapshot goes on after its end"};
    }
    data.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
  return core::ok_status();
}

core::Status Stream::finish() {
  ASSERT(child_.pid() > 0);
  pipe_ = paths::Descriptor(-1);
  if (const paths::Descriptor life(open_life(child_.pid()));
      life.number() >= 0 && !is_ready(life.number(), POLLIN, kReceiverTimeoutMs))
    child_.kill();
  if (child_.wait().ok()) return core::ok_status();
  std::string tail(kErrorTailBytes, '\0');
  const auto from =
      std::max<off_t>(::lseek(errors_.number(), 0, SEEK_END) - static_cast<off_t>(tail.size()), 0);
  tail.resize(static_cast<std::size_t>(
      std::max<ssize_t>(::pread(errors_.number(), tail.data(), tail.size(), from), 0)));
  std::erase_if(tail, [](unsigned char c) { return c > '~'; });  // names of files need not be UTF-8
  const auto lines = core::ascii::fields(tail, "\n");
  return core::Error{tail.find("No space left") == tail.npos ? core::Errc::corrupt : core::Errc::no_space,
                     name_ + " has failed" + (lines.empty() ? "" : ": " + std::string(lines.back()))};
}

}  // namespace agent::client::pool
