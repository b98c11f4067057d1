// SPDX-License-Identifier: MPL-2.0
// The target's end of a copy (wire.h). It believes nothing of the source: whatever that sends stays below the
// tree's roots. Blocking; one call at a time. REQUIRES: no task uses the tree.
//
//   begin ──> take, and write for what that returns ──> ... ──> finish
#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "agent/client/copy/wire.h"

namespace agent::client::copy {

class TreeReceiver {
 public:
  // `disarms`: see disarmed().
  TreeReceiver(Tree tree, const std::string& secret, bool disarms = false)
      : tree_(std::move(tree)), sums_(secret), disarms_(disarms) {}
  const std::vector<std::string>& roots() const { return tree_.roots; }

  core::Status begin();
  struct Wanted {
    std::vector<std::vector<Range>> reads;
    std::optional<Position> next;
  };
  // Takes the answer to a scan.
  core::Result<Wanted> take(core::ByteView answer);
  // Takes the answer to a read. Returns the bytes of its data.
  core::Result<std::uint64_t> write(const std::vector<Range>& ranges, core::ByteView answer);
  // Removes what the source no longer has, and makes all durable. With `verifies`, the tree is then listed
  // and summed as the source's was; Errc::corrupt names what differs.
  core::Status finish(bool verifies);

 private:
  struct Expected {
    core::Digest entry, content;
    bool is_directory = false;
  };
  core::Status check_room(std::uint64_t bytes);
  core::Status check_path(const Entry& entry) const;
  core::Status place(const Entry& entry);
  core::Status make(int parent, const std::string& name, const Entry& entry);
  core::Status link(int parent, const std::string& name, const Entry& entry);
  core::Result<paths::Descriptor> open_to_write(const std::string& path);
  core::Status resize(const Entry& entry);
  core::Status compare(const Part& part, std::vector<Range>& wanted);
  core::Status settle(const Entry& entry);
  core::Status settle_batch();
  core::Status remove_others(const std::string& directory);
  core::Status verify();

  Tree tree_;
  BlockSums sums_;
  bool disarms_, room_checked_ = false;
  paths::Descriptor base_{-1};
  // Of this pass.
  Position at_;
  std::unordered_map<std::string, Expected> expected_;  // by path
  std::set<ino_t> inodes_;                              // that entries have taken
  std::vector<Entry> directories_;
  std::map<std::uint64_t, Entry> unsettled_;  // by number: files whose attributes wait for their data
};

}  // namespace agent::client::copy
