// SPDX-License-Identifier: MPL-2.0
// The one list of a volume's copies. Advice, restores, removals and garbage collection all decide from it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/model/inventory.h"

namespace core::model {

enum class CopyKind {
  live,
  standby,
  stray,  // a directory on another node than the volume's, as on a machine that has joined again
  snapshot,
  trash,
  backup
};
constexpr std::array<std::string_view, 6> words(CopyKind) {
  return {"live", "standby", "stray", "snapshot", "trash", "backup"};
}

struct VolumeCopy {
  std::string id = {};
  CopyKind kind = CopyKind::live;
  Timestamp time =
      {};  // later writes are not in it; unset: it is renewed all the time, or was never outdated
  Timestamp until = {};      // of a backup, which takes its time: writes up to then may be in it
  NodeId node = {};          // empty for a backup
  std::string place = {};    // the node's name, or the repository
  std::uint64_t bytes = 0;   // 0: unknown
  std::string name = {};     // for sentences: "backup 1a2b3c4d"
  std::string note = {};     // "before version 4 of job shop"
  std::string command = {};  // makes it the volume if the volume's node is lost
  std::string doubt = {};    // why it may be of no use, such as a node that is down
  bool replaced = false;     // it is from before a restore, or of one that was given up; advice names it last
  std::optional<DeploymentMark> before = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &VolumeCopy::id);
    visit("Kind", &VolumeCopy::kind);
    visit("Time", &VolumeCopy::time);
    visit("Until", &VolumeCopy::until);
    visit("NodeID", &VolumeCopy::node);
    visit("Place", &VolumeCopy::place);
    visit("Bytes", &VolumeCopy::bytes);
    visit("Name", &VolumeCopy::name);
    visit("Note", &VolumeCopy::note);
    visit("Command", &VolumeCopy::command);
    visit("Doubt", &VolumeCopy::doubt);
    visit("Replaced", &VolumeCopy::replaced);
    visit("Before", &VolumeCopy::before);
  }
};

// The live copy first, and then the newest first. A node that has been removed has no copies.
std::vector<VolumeCopy> copies_of(const StateView& view, const DynamicHostVolume& volume);

// The copies that would be left without the volume's node, the best first.
std::vector<VolumeCopy> spare_copies_of(const StateView& view, const DynamicHostVolume& volume);

// The volumes whose own node is down or gone, and whose best spare copy is on this node.
std::vector<std::pair<const DynamicHostVolume*, VolumeCopy>> last_copies_on(const StateView& view,
                                                                            const NodeId& node);

}  // namespace core::model
