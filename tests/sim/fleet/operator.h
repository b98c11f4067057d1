// SPDX-License-Identifier: MPL-2.0
// An operator who sets the cluster up and runs procedures on it, and believes what they report.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "tests/sim/fleet/archive.h"

namespace sim::fleet {

class Operator {
 public:
  Operator(Fleet& fleet, Archive& archive) : fleet_(fleet), archive_(archive) {}

  // Joins the machines, creates the volumes and registers the jobs.
  void set_up();
  // Begins a procedure.
  void act(core::Rng& rng);
  void restore(core::Rng& rng);
  // Removes the machine, unless too few would be left.
  void take_away(Machine& machine, core::Rng& rng);
  // Resets the machine without removing it first, and joins it again. Not one with a server or with kVolume.
  void reset(Machine& machine, core::Rng& rng);
  // Call every second: brings back the machines that no procedure keeps out, for example after a restore.
  void look();
  // A procedure that has not ended; empty if there is none.
  std::string unfinished() const;

 private:
  void register_work();
  void upgrade();
  void rotate_ca();
  // The CA is or was being replaced, and no restore has come between.
  bool follows_rotation() const { return rotation_ == fleet_.observed.restores(); }
  void send_backup(const std::shared_ptr<const core::Bytes>& database, std::uint64_t attempt,
                   std::size_t sent);

  // operator_machines.cpp
  // Null if too few machines would be left for the jobs.
  Machine* take_machine(core::Rng& rng);
  bool reserve(Machine& machine);
  void join(Machine& machine);
  void admit(Machine& machine, const std::string& secret);
  void maintain(Machine& machine, core::Rng& rng);
  void remove(Machine& machine, core::Rng& rng);
  void await_removal(Machine& machine, core::Instant begun, std::uint64_t restores, core::Duration pause);
  void revoke(Machine& machine, core::Rng& rng);
  void clone(Machine& machine, core::Rng& rng);
  void rename(Machine& machine);
  void put_to_work(Machine& machine);
  bool is_locked_out(const Machine& machine) const;
  void retire_removed_servers();
  void remove_lost_machines();
  void revoke_unused_members();

  Fleet& fleet_;
  Archive& archive_;
  bool restoring_ = false;
  std::optional<std::uint64_t> rotation_;  // the number of restores when it began
  std::uint64_t serial_ = 0;               // of tickets, members and restores
  std::set<std::string> joining_;          // members whose admission is not answered yet
};

}  // namespace sim::fleet
