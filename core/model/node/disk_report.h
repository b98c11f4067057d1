// SPDX-License-Identifier: MPL-2.0
// What a node knows of the cause of its condition `disk_full`. It is kept in attributes, which servers of all
// releases store. They name no job and no task: who may read nodes need not be allowed to read jobs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/model/node/node.h"

namespace core::model {

// Something whose files take space on a node.
struct DiskConsumer {
  enum class Kind : std::uint8_t {
    volume,      // a host volume
    container,   // what a task has written outside its volumes
    allocation,  // an allocation's directory, with its logs
    finished     // the directories of all allocations that have ended
  };
  Kind kind = Kind::volume;
  std::string name = {};  // of the volume, or the id of the allocation
  std::size_t task = 0;   // of a container: the position of its task in the group
  friend bool operator==(const DiskConsumer&, const DiskConsumer&) = default;
};
constexpr std::array<std::string_view, 4> words(DiskConsumer::Kind) {
  return {"volume", "container", "allocation", "finished"};
}

struct DiskReport {
  bool is_forecast = false;  // the disk still has room
  std::optional<DiskConsumer> consumer = {};

  static DiskReport of(const Node& node);
  // Returns whether the node has changed.
  bool put_into(Node& node) const;
  friend bool operator==(const DiskReport&, const DiskReport&) = default;
};

}  // namespace core::model
