// SPDX-License-Identifier: MPL-2.0
#include "core/server/procedures/kinds.h"

#include "core/server/feature_table.h"

namespace core::server {
namespace {

// Only a feature's records stand for procedures, so the row exists.
const ProcedureSteps& steps_of(procedures::Kind kind) {
  const auto* row = find_row(&Feature::server, &FeatureTable::procedures,
                             [&](const auto& one) { return one.kind == kind; });
  ASSERT(row != nullptr);
  return *row;
}

}  // namespace

NextStep next_step(procedures::Kind kind, Turn& turn) { return steps_of(kind).next_step(turn); }

Result<Command> cancellation(const procedures::Procedure& procedure) {
  if (!procedure.active()) return Error{Errc::rejected, "the " + procedure.title + " has ended"};
  if (procedure.row().cancelable) return steps_of(procedure.kind).cancellation(procedure);
  return Error{Errc::rejected,
               "the " + procedure.title + " cannot be canceled in the stage " + quoted(procedure.stage)};
}

}  // namespace core::server
