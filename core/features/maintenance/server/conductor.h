// SPDX-License-Identifier: MPL-2.0
// What the leader's steps of an upgrade and of a reboot share. Each look starts from the stored campaign, so
// a new leader goes on where the last one stopped. Only its timeouts begin anew.
#pragma once

#include "core/features/maintenance/server/fitness.h"
#include "core/server/duties/turn.h"

namespace core::maintenance {

using server::NextStep;

NextStep next_in_upgrade(server::Turn& turn);
NextStep next_in_reboot(server::Turn& turn);

class Conductor {
 public:
  virtual ~Conductor() = default;

 protected:
  explicit Conductor(server::Turn& turn);

  // Ends the procedure, or stops it, for this reason.
  virtual NextStep give_up(const std::string& why) = 0;

  // The event of a command; nothing if it has none.
  static NextStep writing(Result<server::Prepared> prepared);
  NextStep store();
  NextStep enter(Stage stage, std::string error = "");
  NextStep enter(Step step);
  NextStep begin_turn(const std::vector<const Machine*>& machines, Step step);
  NextStep end_turn();
  // Waits for `amiss` to end, and gives up after `timeout`.
  NextStep await(const std::string& amiss, Duration timeout);
  NextStep await(const std::string& amiss) { return await(amiss, campaign_.request.timeout); }
  // Unset once the cluster has been healthy for some seconds.
  std::optional<NextStep> await_recovery(Duration timeout);
  // Unset if the machine does not lead, or no other server can.
  std::optional<NextStep> hand_over_leadership(const MachineStatus& machine);
  // Null if it has left the cluster, or taken its permission back.
  const MachineStatus* status_of(const Current& machine) const;
  bool is_up(const Machine* machine) const { return maintenance::is_up(view_, servers_, machine->status); }

  server::Turn& turn_;
  const model::StateView& view_;
  Campaign campaign_;  // as it is to be stored
  const Servers servers_;
};

}  // namespace core::maintenance
