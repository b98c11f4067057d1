// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/volume_size.h"

#include <sys/stat.h>

#include <chrono>
#include <filesystem>

#include "agent/client/paths/tree_size.h"

namespace agent::client {
namespace {

// An agent that stops waits for the measurement. A larger tree is reported as smaller than it is.
constexpr auto kMeasureTimeout = std::chrono::seconds(10);

// The newest change time in a directory that no task has. Unset if not all of it could be read.
core::WallTime last_change_below(const std::string& path, const std::function<bool()>& goes_on) {
  std::int64_t newest = 0;
  const auto note = [&](const std::string& file) {
    if (struct stat info{}; ::lstat(file.c_str(), &info) == 0)
      newest = std::max(newest, info.st_ctim.tv_sec * 1'000'000'000 + info.st_ctim.tv_nsec);
  };
  note(path + "/.");
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(path, error); !error && at != end(at);
       at.increment(error)) {
    if (!goes_on()) return {};
    note(at->path());
  }
  return error ? core::WallTime{} : core::WallTime{newest};
}

}  // namespace

core::Result<core::client::snapshots::Snapshotter::Measured> measure_directory(const std::string& path,
                                                                               const paths::Place& place,
                                                                               bool is_stray) {
  const auto until = std::chrono::steady_clock::now() + kMeasureTimeout;
  const auto goes_on = [&] { return std::chrono::steady_clock::now() < until; };
  TRY(const auto size, paths::tree_size(place, goes_on));
  return core::client::snapshots::Snapshotter::Measured{
      size.bytes, {is_stray ? last_change_below(path, goes_on) : core::WallTime{}}};
}

}  // namespace agent::client
