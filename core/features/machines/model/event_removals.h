// SPDX-License-Identifier: MPL-2.0
// The events of a machine's removal (core/features/machines/model/removal.h); see event.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/features/machines/model/removal.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/model/alloc/eval.h"

namespace core::model {

// Stores the removal and starts the drain of its node. A removal that is under way keeps its stage.
struct RemovalStarted {
  static constexpr std::uint16_t kType = 110;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "RemovalStarted";
  Removal removal;
  std::optional<DrainStrategy> drain;  // unset: the node stays as it is
  std::vector<Evaluation> evals;
  std::vector<std::string> forgotten;  // ids of removals that ended long ago
  std::vector<VolumeMove> moves = {};  // begin with the drain
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Removal", &RemovalStarted::removal);
    visit("Drain", &RemovalStarted::drain);
    visit("Evals", &RemovalStarted::evals);
    visit("Forgotten", &RemovalStarted::forgotten);
    visit("Moves", &RemovalStarted::moves);
  }
};

// The stage `done` also purges the node.
struct RemovalAdvanced {
  static constexpr std::uint16_t kType = 111;
  static constexpr FeatureLevel kSince = kLevel4;
  static constexpr const char* kName = "RemovalAdvanced";
  std::string removal;  // its id
  RemovalStage stage = RemovalStage::detaching;
  std::string reason;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RemovalID", &RemovalAdvanced::removal);
    visit("Stage", &RemovalAdvanced::stage);
    visit("Reason", &RemovalAdvanced::reason);
    visit("Evals", &RemovalAdvanced::evals);
  }
};

}  // namespace core::model
