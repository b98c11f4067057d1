// SPDX-License-Identifier: MPL-2.0
// The leader's duty in moves of host volumes: it takes the steps that no node reports. Each follows from the
// state, so a new leader resumes a move wherever the last one has left it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class MoveDuty {
 public:
  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, Instant now);
  // To be proposed at once. What has no effect is asked for again.
  std::vector<model::VolumeMoveAdvanced> advance(Setting& s, Instant now);
  std::optional<Instant> next_deadline() const { return look_at_; }

 private:
  struct Watched {
    model::MoveStage stage = model::MoveStage::copying;
    Instant since;                           // when this leader first saw the stage
    std::optional<Instant> away_since = {};  // one of its nodes
    Instant ask_again = {};
  };
  void watch(const model::VolumeMove& move, Instant now);
  static std::optional<model::VolumeMoveAdvanced> next_step(const model::VolumeMove& move, Watched& watched,
                                                            Setting& s, Instant now);
  static std::string why_to_undo(const model::VolumeMove& move, Watched& watched,
                                 const model::StateView& view, Instant now);

  std::map<std::pair<std::string, std::string>, Watched> active_;  // by namespace and id
  bool awaits_allocs_ = false;
  std::optional<Instant> look_at_;
};

}  // namespace core::server
