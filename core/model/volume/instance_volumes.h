// SPDX-License-Identifier: MPL-2.0
// Host volumes that belong to one instance of a Compose service: anonymous ones, and those for a VOLUME of
// its image. They move in every drain. On a node that is down they are given up if the node had reported them
// as *unwritten*: they hold only what the image has filled them with.
#pragma once

#include <set>
#include <string>

#include "core/model/node/node.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {

bool is_instance_request(const Job& job, const TaskGroup& group, const Volume& request);
// Release 0.4 named the anonymous volume of a single instance without an index, so "NAME" stands for the
// "NAME[0]" of a project unless a volume has that very name. True if `name` is such a volume for `plain`.
bool is_indexed_name_of(const std::string& plain, const std::string& name, const std::string& created_by);
// Writes the index into the job's requests for such volumes.
void resolve_plain_volume_names(Job& job, const StateView& view);
// False once a move, a restore or an operator has put data into it.
bool may_be_unwritten(const DynamicHostVolume& volume);

// The report is an attribute of the node: the epoch, and the ids of the volumes. So it ends with the agent's
// next registration, and restored servers know that theirs is outdated.
inline constexpr const char* kUnwrittenAttribute = "unique.storage.unwritten";
// Returns whether the node has changed.
bool put_unwritten(Index epoch, const std::set<std::string>& ids, Node& node);
bool is_reported_unwritten(const Node& node, Index epoch, const std::string& id);

// A volume that the leader has given up, named by its id. A write may have followed the last report, so the
// record stays until the node's copy is dealt with.
struct GivenUpVolume {
  static constexpr RecordPlace kPlace{.prefix = "given-up-volumes/"};
  std::string id = {}, ns = {}, name = {};
  NodeId node = {};
  Index epoch = {};
  Timestamp time = {};
  bool in_trash = false;  // the node has reported its copy there
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &GivenUpVolume::id);
    visit("Namespace", &GivenUpVolume::ns);
    visit("Name", &GivenUpVolume::name);
    visit("NodeID", &GivenUpVolume::node);
    visit("Epoch", &GivenUpVolume::epoch);
    visit("Time", &GivenUpVolume::time);
    visit("InTrash", &GivenUpVolume::in_trash);
  }
};

Record to_record(const GivenUpVolume& volume);

}  // namespace core::model
