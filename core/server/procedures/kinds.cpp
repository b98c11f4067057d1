// SPDX-License-Identifier: MPL-2.0
#include "core/server/procedures/kinds.h"

#include "core/features/ingress/server/order_steps.h"
#include "core/features/machines/membership/ca_rotation.h"
#include "core/features/machines/removal/removals.h"
#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/moves/advancing.h"
#include "core/features/volumes/standby/failover.h"

namespace core::server {

NextStep next_step(procedures::Kind kind, Turn& turn) {
  switch (kind) {
    case procedures::Kind::move:
      return next_in_move(turn);
    case procedures::Kind::backup:
    case procedures::Kind::restore:
      return next_in_run(turn);
    case procedures::Kind::removal:
      return next_in_removal(turn);
    case procedures::Kind::ca_rotation:
      return {next_in_rotation(turn.s.view, turn.in_stage), 250ms};
    case procedures::Kind::certificate:
      return next_in_order(turn);
    case procedures::Kind::failover:
      return next_in_failover(turn);
  }
  UNREACHABLE();
}

Result<Command> cancellation(const procedures::Procedure& procedure) {
  if (!procedure.active()) return Error{Errc::rejected, "the " + procedure.title + " has ended"};
  if (procedure.row().cancelable) switch (procedure.kind) {
      case procedures::Kind::move:
        return Command(CancelVolumeMove{procedure.ns, procedure.subject_id});
      case procedures::Kind::backup:
      case procedures::Kind::restore:
        return Command(RunVolumeBackup{BackupWish::cancel, procedure.ns, procedure.subject_id, procedure.id});
      case procedures::Kind::removal:
        return Command(DrainNode{NodeId{procedure.subject_id}, std::nullopt, true});
      case procedures::Kind::ca_rotation:
        return Command(CancelCaRotation{});
      case procedures::Kind::certificate:
        return Command(ChangeCertificate{CertificateVerb::cancel, procedure.subject});
      case procedures::Kind::failover:
        return Command(FailOverVolume{procedure.ns, procedure.subject_id, procedure.id, true});
    }
  return Error{Errc::rejected,
               "the " + procedure.title + " cannot be canceled in the stage " + quoted(procedure.stage)};
}

}  // namespace core::server
