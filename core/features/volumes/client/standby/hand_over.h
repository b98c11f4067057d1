// SPDX-License-Identifier: MPL-2.0
// What a primary does when its machine shuts down, before its agent stops. It is a part of Primary.
//
//   moving:   the servers move the volumes with `failover` to their standbys, where the jobs go on
//   resting:  the tasks of the other volumes stop, and their standbys get the last writes
//
// Neither stage waits for a peer that has gone silent, since the whole cluster may be shutting down.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/features/volumes/client/standby/storage.h"

namespace core::client::standby {

class HandOver {
 public:
  struct Facts {
    UsersByVolume users = {};
    Instant servers_heard = {};
    std::set<std::string> movable = {};  // pairings with `failover` whose standby answers
    bool moving = false;                 // a move off this node is under way
    bool copying = false;                // a standby that answers lacks writes
  };

  explicit HandOver(Instant now) : began_(now), accepted_(now) {}

  // Returns the tasks to stop.
  std::vector<RestartAsked> advance(const Facts& facts, Instant now);
  // The pairing whose move is to be requested; empty if there is none.
  std::string next_to_move() const {
    return stage_ != Stage::moving || unasked_.empty() ? "" : *unasked_.begin();
  }
  void on_answered(const std::string& pairing, bool accepted, Instant now);

  bool holds_starts() const { return stage_ != Stage::moving; }
  bool is_over() const { return stage_ == Stage::over; }
  // True if the agent still runs long afterwards. The shutdown was then called off, and the tasks may start.
  bool has_lapsed(Instant now) const;

 private:
  enum class Stage { moving, resting, over };

  Stage stage_ = Stage::moving;
  Instant began_, accepted_, quiet_since_ = {};
  bool awaits_orders_ = false;  // a move was accepted, and the orders may not have it yet
  std::set<std::string> unasked_, answered_;
  std::set<std::pair<TaskId, WallTime>> stopped_;
};

}  // namespace core::client::standby
