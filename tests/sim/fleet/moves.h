// SPDX-License-Identifier: MPL-2.0
// Moves of host volumes: an operator who starts and cancels them, faults that are aimed at their steps, and
// the invariant that exactly one complete copy of a volume is in use.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tests/sim/fleet/mishaps.h"

namespace sim::fleet {

inline bool has_host_volumes(Service service) {
  return service == Service::host || service == Service::shared;
}
// Adds a write to each host volume of the running allocation. Fails the run unless these have all earlier
// ones.
void write_to_volumes(Machine& machine, const core::model::Allocation& alloc);
// Overwrites or deletes a directory. Fails the run if that destroys the only copy of a write.
void replace_volume(Machine& machine, const std::string& id, std::optional<Store> data);
// For a machine that is reported as removed, or as drained with its volumes.
std::string check_volume_left(const Machine& machine, const std::string& id);

class Moves {
 public:
  Moves(Fleet& fleet, Mishaps& mishaps) : fleet_(fleet), mishaps_(mishaps) {}

  // Call every second.
  void look();
  void strike(core::Rng rng);
  void calm() { calm_ = true; }
  std::string check_converged() const;

 private:
  void interrupt(const core::model::VolumeMove& move);

  Fleet& fleet_;
  Mishaps& mishaps_;
  bool calm_ = false;
  std::map<std::string, core::model::MoveStage> stages_;  // by the move's id, at the last look
};

}  // namespace sim::fleet
