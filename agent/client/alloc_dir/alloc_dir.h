// SPDX-License-Identifier: MPL-2.0
// One allocation's directory on this node:
//
//   <root>/<alloc id>/            owned by the agent
//     alloc/{data,logs,tmp}       shared by the tasks of the group; they may write
//     <task>/{local,secrets,tmp}  for one task; secrets are kept in memory if the agent is root
//
// Tasks can change everything inside, so nothing there is trusted: the kernel resolves paths from people or
// tasks beneath the allocation's directory, and symbolic links are not followed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/client/driver.h"
#include "agent/client/executor/wire.h"
#include "core/base/result.h"
#include "net/uv/pipe.h"

namespace agent::client {

// In a task's control directory: its attachments, in memory (agent/client/attachments/attached.h).
inline constexpr const char* kAttached = "attached";

struct FileInfo {
  std::string name;
  bool is_directory = false;
  std::uint64_t size = 0;
  std::string mode;  // "-rw-r--r--"
  core::WallTime modified;
};

// Who uses an allocation's directory.
struct Guests {
  bool containers = false;
  bool other_users = false;  // of the node, outside of a root of their own
  bool proxy = false;        // of the ingress: its secrets need more room
};

class AllocDir {
 public:
  // Creates no files yet. `control_root`: directory for the agent's own files about tasks, which tasks cannot
  // see.
  AllocDir(std::string root, std::string control_root, const core::AllocId& alloc);

  // Creates the directory and those of the tasks. Parts that exist already are kept. A directory that both
  // containers and other users of the node can reach is mounted nosuid and nodev.
  core::Status build(const std::vector<std::string>& tasks, Guests guests = {}) const;
  // Takes over alloc/data and <task>/local of a previous allocation on this node that has ended. Directories
  // that no longer exist there are skipped: an earlier call has moved them. REQUIRES: build().
  core::Status inherit(const AllocDir& previous, const std::vector<std::string>& tasks) const;
  // The same for an allocation that ran after this one. Its empty directories are left out. Files that this
  // one has are not deleted: their directory gets the other's id at the end of its name.
  core::Status take_over(const AllocDir& newer, const std::vector<std::string>& tasks) const;
  // Replaces the data directories by empty ones.
  core::Status clear_data(const std::vector<std::string>& tasks) const;
  // Unmounts what is mounted inside, then removes the directory. No error if it does not exist.
  core::Status destroy() const;
  TaskDirs dirs_of(const std::string& task) const;

  // For the HTTP API. `path` is relative to the allocation's directory. Errc::denied if it leads out of the
  // directory ("Path escapes the alloc directory") or to secrets ("Reading secret file prohibited: ...").
  core::Result<std::vector<FileInfo>> list(std::string_view path) const;
  core::Result<FileInfo> stat(std::string_view path) const;
  core::Result<net::uv::Descriptor> open(std::string_view path) const;

  const std::string& path() const { return path_; }

 private:
  core::Status unmount() const;
  core::Status build_task(int alloc, const std::string& task, const std::optional<Identity>& owner,
                          Guests guests) const;
  core::Result<net::uv::Descriptor> find(std::string_view path, paths::Links links) const;

  std::string path_;
  std::string control_;
};

// Use of the file system that holds `path`.
core::Result<core::client::DiskMeasured> measure_disk(const std::string& path);

}  // namespace agent::client
