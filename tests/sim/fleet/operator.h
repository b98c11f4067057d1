// SPDX-License-Identifier: MPL-2.0
// An operator who sets the cluster up and runs procedures on it, and believes what they report.
#pragma once

#include <vector>

#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class Operator {
 public:
  explicit Operator(Fleet& fleet) : fleet_(fleet) {}

  // Creates the volumes and registers the jobs.
  void set_up();
  // Begins a procedure.
  void act(core::Rng& rng);
  // No procedure begins from now on. Those that a restore has brought back are completed.
  void calm();
  // A procedure that has not ended; empty if there is none.
  std::string unfinished() const;

  // Keeps the state of a server for a later restore.
  void save_backup();

 private:
  // Null if too few machines would be left for the jobs.
  Machine* take_machine(core::Rng& rng);
  // `then` is told whether the drain has promised a complete hand-over.
  void drain(Machine& machine, core::Duration deadline, std::function<void(bool)> then);
  void maintain(Machine& machine, core::Rng& rng);
  void put_to_work(Machine& machine);
  void rename(Machine& machine);
  void upgrade();
  void restore(core::Rng& rng);
  void send_backup(std::size_t backup, std::uint64_t attempt, std::size_t sent);

  Fleet& fleet_;
  std::vector<core::Bytes> backups_;
  bool restoring_ = false;
  std::uint64_t attempts_ = 0;
};

}  // namespace sim::fleet
