// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/rotating_log.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <set>

#include "agent/client/paths/beneath.h"

namespace agent::client {
namespace {

constexpr std::size_t kLineBytes = 32 << 10;     // how far before the end of a file a line end is searched
constexpr std::size_t kLongLineBytes = 8 << 10;  // longer lines may be split
constexpr std::uint64_t kTurnBytes = 1 << 20;    // moved from one stream before the others get a turn

// Shared by both streams: the supervisor has one thread, and unused pages take no memory.
char line_buffer[kLineBytes];

// The numbers of the files <name>.<n> in the directory.
std::set<std::uint64_t> indexes(int directory, const std::string& name) {
  std::set<std::uint64_t> found;
  for (const auto& entry : paths::list(directory)) {
    if (entry.size() <= name.size() + 1 || entry.compare(0, name.size(), name) != 0 ||
        entry[name.size()] != '.')
      continue;
    std::uint64_t index = 0;
    const auto end = entry.data() + entry.size();
    const auto read = std::from_chars(entry.data() + name.size() + 1, end, index);
    if (read.ec == std::errc() && read.ptr == end) found.insert(index);
  }
  return found;
}

}  // namespace

RotatingLog::RotatingLog(posix::Descriptor directory, std::string name, Limits limits, LogTimes times)
    : directory_(std::move(directory)), name_(std::move(name)), limits_(limits), times_(std::move(times)) {
  limits_.files = std::max<std::uint32_t>(limits_.files, 1);
  limits_.file_bytes = std::max<std::uint64_t>(limits_.file_bytes, 1);
  const auto found = indexes(directory_.number(), name_);
  if (!found.empty()) index_ = *found.rbegin();
  open_file();
  purge();
}

bool RotatingLog::try_open(std::uint64_t index) {
  const auto name = name_ + "." + std::to_string(index);
  // Not O_APPEND, because splice() does not support it; there is no other writer.
  auto opened = paths::create_file(directory_.number(), name, 0644);
  if (!opened.ok()) opened = paths::open_file(directory_.number(), name, O_WRONLY);
  if (!opened.ok()) return false;
  auto file = std::move(*opened);
  struct stat info {};
  if (::fstat(file.number(), &info) != 0) return false;
  const auto size = static_cast<std::uint64_t>(info.st_size);
  if (info.st_nlink != 1 || info.st_uid != ::geteuid() || size >= limits_.file_bytes) return false;
  if (::lseek(file.number(), 0, SEEK_END) < 0) return false;
  file_ = std::move(file);
  index_ = index;
  size_ = size;
  return true;
}

// Opens the next file that we can write to. The task may have created files with the next numbers; these are
// skipped.
void RotatingLog::open_file() {
  file_ = posix::Descriptor(-1);
  for (std::uint64_t i = 0; i < 64; ++i)
    if (try_open(index_ + i)) return;
  size_ = 0;
}

void RotatingLog::rotate() {
  ++index_;
  open_file();
  purge();
}

void RotatingLog::purge() {
  const auto found = indexes(directory_.number(), name_);
  for (const auto index : found) {
    if (index + limits_.files > index_) break;
    ::unlinkat(directory_.number(), (name_ + "." + std::to_string(index)).c_str(), 0);
  }
}

RotatingLog::State RotatingLog::drain(int pipe) {
  date({core::Duration(std::chrono::system_clock::now().time_since_epoch()).count()});
  for (std::uint64_t moved = 0; moved < kTurnBytes;) {
    const auto room = limits_.file_bytes - std::min(size_, limits_.file_bytes);
    const bool pages = can_splice_ && file_.number() >= 0 && room > kLineBytes;
    const auto n = pages ? move_pages(pipe, room - kLineBytes) : copy(pipe);
    if (n == 0) return State::ended;
    if (n < 0) return errno == EAGAIN || errno == EINTR ? State::open : State::ended;
    moved += static_cast<std::uint64_t>(n);
  }
  return State::open;
}

// Moves data from the pipe to the file inside the kernel.
std::int64_t RotatingLog::move_pages(int pipe, std::uint64_t room) {
  const auto n = ::splice(pipe, nullptr, file_.number(), nullptr, std::min<std::uint64_t>(room, 1 << 20),
                          SPLICE_F_NONBLOCK | SPLICE_F_MOVE);
  if (n > 0) size_ += static_cast<std::uint64_t>(n);
  if (n >= 0 || errno == EAGAIN || errno == EINTR) return n;
  // The file system does not support splice, or the disk is full. Read the data anyway, so that the task does
  // not block.
  if (errno == EINVAL) can_splice_ = false;
  return copy(pipe);
}

std::int64_t RotatingLog::copy(int pipe) {
  const auto n = ::read(pipe, line_buffer, sizeof line_buffer);
  if (n > 0) append(line_buffer, static_cast<std::size_t>(n));
  return n;
}

void RotatingLog::append(const char* bytes, std::size_t size) {
  const auto room = static_cast<std::size_t>(limits_.file_bytes - std::min(size_, limits_.file_bytes));
  // Leaves a file early if the remaining space is too small for a line, as the next output may start in the
  // middle of one.
  const auto spare = std::min<std::uint64_t>(kLongLineBytes, limits_.file_bytes / 8);
  const auto* line_end = static_cast<const char*>(::memrchr(bytes, '\n', std::min(size, room)));
  if (size + spare <= room || (size <= room && line_end == nullptr)) {
    write(bytes, size);
    return;
  }
  auto fits = line_end != nullptr ? static_cast<std::size_t>(line_end - bytes) + 1 : 0;
  if (fits == 0 && size_ == 0) fits = room;  // longer than a whole file: it must be split
  write(bytes, fits);
  for (auto done = fits; done < size;) {
    rotate();
    const auto piece =
        std::min<std::size_t>(size - done, limits_.file_bytes - std::min(size_, limits_.file_bytes));
    if (piece == 0) break;
    write(bytes + done, piece);
    done += piece;
  }
}

std::optional<core::WallTime> RotatingLog::time() const {
  struct stat info {};
  if (size_ == 0 || file_.number() < 0 || ::fstat(file_.number(), &info) != 0) return std::nullopt;
  return core::WallTime{info.st_mtim.tv_sec * 1'000'000'000 + info.st_mtim.tv_nsec};
}

void RotatingLog::set_time(core::WallTime at) {
  const timespec times[2] = {{0, UTIME_OMIT}, {at.ns / 1'000'000'000, at.ns % 1'000'000'000}};
  if (file_.number() >= 0) ::futimens(file_.number(), times);
}

void RotatingLog::write(const char* bytes, std::size_t size) {
  if (size == 0) return;
  if (file_.number() < 0) open_file();
  while (size > 0 && file_.number() >= 0) {
    const auto n = ::write(file_.number(), bytes, size);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return;  // the output is lost
    bytes += n;
    size -= static_cast<std::size_t>(n);
    size_ += static_cast<std::uint64_t>(n);
  }
}

}  // namespace agent::client
