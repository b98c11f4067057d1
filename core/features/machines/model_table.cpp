// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to the log and the state.
#include "core/features/machines/model/event_ca_rotation.h"
#include "core/features/machines/model/event_members.h"
#include "core/features/machines/model/event_removals.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr EventRow kMachineEvents[] = {
    event_row<TicketIssued>(),    event_row<TicketRevoked>(),  event_row<MemberAdmitted>(),
    event_row<MemberRenewed>(),   event_row<MemberRevoked>(),  event_row<CaRotationChanged>(),
    event_row<CaStepCompleted>(), event_row<RemovalStarted>(), event_row<RemovalAdvanced>()};
constexpr RecordRow kMachineRecords[] = {record_row<JoinTicket>(),
                                         single_record_row<CaRotation>(CaRotation::kPlace.prefix),
                                         record_row<CaProgress>(), record_row<Removal>()};

}  // namespace

extern const FeatureTable kMachinesTable{kMachineEvents, kMachineRecords};

}  // namespace core::model
