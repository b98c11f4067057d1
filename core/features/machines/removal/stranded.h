// SPDX-License-Identifier: MPL-2.0
// What the removal of a node would leave behind.
#pragma once

#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/fields.h"
#include "core/features/machines/model/removal.h"
#include "core/model/view.h"

namespace core::server {

enum class StrandedKind { host_volume, disk, writer, job, copy, move };
constexpr std::array<std::string_view, 6> words(StrandedKind) {
  return {"host-volume", "disk", "writer", "job", "copy", "move"};
}

struct Stranded {
  StrandedKind kind = StrandedKind::job;
  std::string ns, name;  // of the volume or the job
  std::string text;      // a sentence without its full stop
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &Stranded::kind);
    visit("Namespace", &Stranded::ns);
    visit("Name", &Stranded::name);
    visit("Text", &Stranded::text);
  }
  // A job that only waits for room loses nothing, nor does a volume that is moved.
  bool needs_force() const { return kind < StrandedKind::job; }
};

struct NodeMoves;  // core/features/volumes/moves/planning.h
using JobGroups = std::set<std::pair<model::JobKey, std::string>>;

// The machine's node, also if that was collected or purged: the machine's disk still has its volumes.
NodeId last_node_of(const model::StateView& view, const model::MachineIds& machine);

// `node` need not exist any more. `unplaced`: the groups for which a simulated drain of the node finds no
// room. `at_once`: the node is not drained first, so it counts as one that does not answer. `moves`: what the
// removal will move first.
std::vector<Stranded> stranded_by(const model::StateView& view, const NodeId& node,
                                  const JobGroups& unplaced = {}, bool at_once = false,
                                  const NodeMoves* moves = nullptr);
// Errc::conflict names the entries that need force.
Status check_nothing_lost(const std::vector<Stranded>& stranded);

}  // namespace core::server
