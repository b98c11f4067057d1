// SPDX-License-Identifier: MPL-2.0
// Subvolumes and streams of Btrfs. Directories are descriptors of agent/client/paths.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "agent/client/paths/beneath.h"
#include "net/uv/processes/child.h"

namespace agent::client::pool {

bool is_btrfs(int directory);
// Makes all changes of the file system durable.
core::Status commit(int directory);
// `what` names the call in an error.
core::Status control(int directory, unsigned long request, void* argument, const std::string& what);

core::Status make_subvolume(int parent, const std::string& name);
// Errc::rejected if the source has subvolumes in it, which a snapshot would leave out.
core::Status make_snapshot(int source, int parent, const std::string& name, bool read_only);
// A stream makes its subvolume read-only with its last command.
core::Status check_received(int subvolume);
// A subvolume, or a folder with subvolumes and anything else. No error if there is none.
core::Status remove_snapshots(int parent, const std::string& name);
// Adds the addresses of the subvolume's data on the disk to `seen`, and returns the bytes of those that are
// new.
core::Result<std::uint64_t> add_extents(int subvolume, std::unordered_set<std::uint64_t>& seen);

// A running `btrfs send` or `btrfs receive`. Its destruction ends the process.
class Stream {
 public:
  static core::Result<std::unique_ptr<Stream>> start(std::vector<std::string> arguments, bool receives);

  // Returns the output that arrives within a short wait, which may be empty. Unset once the process has sent
  // everything and succeeded.
  core::Result<std::optional<std::string>> read();
  core::Status write(std::string_view data);
  // Ends the input, and waits for the process.
  core::Status finish();

 private:
  Stream() = default;

  std::string name_;
  paths::Descriptor pipe_{-1}, errors_{-1};
  net::uv::Child child_;
};

}  // namespace agent::client::pool
