// SPDX-License-Identifier: MPL-2.0
// The events of a move of host volumes (core/features/volumes/model/volume_move.h); see event.h.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/model/alloc/eval.h"
#include "core/model/log/event.h"

namespace core::model {

struct VolumeMoveStarted {
  static constexpr std::uint16_t kType = 180;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "VolumeMoveStarted";
  VolumeMove move;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Move", &VolumeMoveStarted::move);
  }
};

// Refused unless the move is in the stage `from`. The stage may stay the same.
struct VolumeMoveAdvanced {
  static constexpr std::uint16_t kType = 181;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "VolumeMoveAdvanced";
  std::string ns, id;
  MoveStage from = MoveStage::copying, to = MoveStage::copying;
  std::string reason = {};
  std::uint64_t bytes = 0;                // sent in the stage `from`
  std::vector<AllocId> stop = {};         // `stopping`: to be replaced
  std::vector<MovedVolume> volumes = {};  // `starting`
  std::vector<Evaluation> evals = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &VolumeMoveAdvanced::ns);
    visit("MoveID", &VolumeMoveAdvanced::id);
    visit("From", &VolumeMoveAdvanced::from);
    visit("To", &VolumeMoveAdvanced::to);
    visit("Reason", &VolumeMoveAdvanced::reason);
    visit("Bytes", &VolumeMoveAdvanced::bytes);
    visit("Stop", &VolumeMoveAdvanced::stop);
    visit("Volumes", &VolumeMoveAdvanced::volumes);
    visit("Evals", &VolumeMoveAdvanced::evals);
  }
};

// NodeDrainChanged::moves.
inline json::Raw pack_moves(const std::vector<VolumeMove>& moves) {
  return {moves.empty() ? "" : to_compact_json(moves)};
}
inline Result<std::vector<VolumeMove>> moves_of(const NodeDrainChanged& drain) {
  if (!drain.moves.given()) return std::vector<VolumeMove>();
  return from_json<std::vector<VolumeMove>>(drain.moves.text, {.bytes = drain.moves.text.size()});
}

}  // namespace core::model
