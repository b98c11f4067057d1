// SPDX-License-Identifier: MPL-2.0
// What a node notes on its disk about a volume in a move, and what it concludes from that. The servers' word
// alone never deletes or overwrites a directory: after a restore they may name one that has become the volume
// since.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "core/model/volume/volume_move.h"

namespace core::client {

enum class MarkedAs {
  making,   // the plugin is asked for a directory, which may turn out to have other data
  copy,     // the directory is only a copy; the mark is removed before the node offers the volume
  leaving,  // the source has begun to serve the last pass
};
constexpr std::array<std::string_view, 3> words(MarkedAs) { return {"making", "copy", "leaving"}; }

struct VolumeMark {
  std::string move;
  MarkedAs as = MarkedAs::making;
  std::string host_path = {};  // of a copy
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MoveID", &VolumeMark::move);
    visit("As", &VolumeMark::as);
    visit("HostPath", &VolumeMark::host_path);
  }
};

inline bool is_marked(const std::optional<VolumeMark>& mark, const model::VolumeMove& move, MarkedAs as) {
  return mark && mark->move == move.id && mark->as == as;
}

// Whether the node gives the volume to its tasks.
inline bool offers(const model::Node& node, const std::string& volume_id) {
  return std::ranges::any_of(node.host_volumes, [&](const auto& one) { return one.second.id == volume_id; });
}

// Whether the node deletes its directory when the move asks for that. It offers the volume again if a backup
// was restored into that directory.
inline bool may_discard(const std::optional<VolumeMark>& mark, const model::VolumeMove& move, bool offered) {
  return !offered && is_marked(mark, move, move.failed() ? MarkedAs::copy : MarkedAs::leaving);
}

// Whether the source serves a pass. `in_use`: one of its allocations with such a volume has not ended. The
// servers may count that as lost.
inline bool serves_pass(const model::VolumeMove& move, bool last, bool in_use) {
  return last ? move.stage == model::MoveStage::finishing && !in_use : move.before_switch();
}

}  // namespace core::client
