// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to the store.
#include "store/feature.h"
#include "store/features/machines/apply.h"

namespace store::state {
namespace {

constexpr ApplyRow kMachinesEvents[] = {
    apply_row<model::TicketIssued>(),    apply_row<model::TicketRevoked>(),
    apply_row<model::MemberAdmitted>(),  apply_row<model::MemberRenewed>(),
    apply_row<model::MemberRevoked>(),   apply_row<model::CaRotationChanged>(),
    apply_row<model::CaStepCompleted>(), apply_row<model::RemovalStarted>(),
    apply_row<model::RemovalAdvanced>()};

}  // namespace

extern const Feature kMachinesFeature{.name = "machines", .events = kMachinesEvents};

}  // namespace store::state
