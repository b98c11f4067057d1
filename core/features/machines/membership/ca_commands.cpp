// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/ca_commands.h"
#include "core/features/machines/membership/ca_rotation.h"
#include "core/server/commands/commands.h"

namespace core::server {

Result<Prepared> prepare(const RotateCa& command, Setting& s) {
  auto rotation = ca_rotation_of(s.view);
  if (rotates_from(rotation, command.present)) {
    if (!command.force || rotation.forced) return Prepared(Answer{});
    rotation.forced = true;
    return Prepared(Write{changing_rotation(s.view, std::move(rotation)), Answer{}});
  }
  // A request can be repeated after its rotation has ended.
  const bool repeated = rotation.phase == model::CaPhase::done && rotation.new_authority == command.next;
  if (command.next.empty() || repeated) return Prepared(Answer{});
  return Prepared(Write{changing_rotation(s.view, {.phase = model::CaPhase::trust,
                                                   .step = rotation.step + 1,
                                                   .old_authority = command.present,
                                                   .new_authority = command.next,
                                                   .started = {s.now},
                                                   .forced = command.force,
                                                   .left_behind = {}}),
                        Answer{}});
}

Result<Prepared> prepare(const CancelCaRotation&, Setting& s) {
  auto rotation = ca_rotation_of(s.view);
  if (!under_way(rotation.phase)) return Error{Errc::rejected, "no rotation of the CA is under way"};
  if (rotation.phase != model::CaPhase::trust)
    return Error{Errc::rejected, "the rotation cannot be cancelled any more: the new CA signs certificates"};
  return Prepared(Write{entering_phase(s.view, std::move(rotation), model::CaPhase::cancelled), Answer{}});
}

Result<Prepared> prepare(const CompleteCaStep& command, Setting& s) {
  const auto standing = standing_of(s.view, command.member, true);
  if (!standing.awaited || standing.step != command.step) return Prepared(Answer{});
  return Prepared(Write{model::CaStepCompleted{command.member, command.step}, Answer{}});
}

}  // namespace core::server
