// SPDX-License-Identifier: MPL-2.0
// The failover of volumes to their standby, and the changes of a standby's record.
#pragma once

#include <string>

#include "core/features/volumes/model/standby.h"
#include "core/server/duties/turn.h"

namespace core::server {

// Checks that a failover can begin. Errc::rejected gives the reason if not.
Status check_failover(const model::VolumeStandby& standby, const model::StateView& view);
// Why no automatic failover begins although the primary is down. Empty if one may begin.
std::string why_not_automatic(const model::VolumeStandby& standby, const model::StateView& view,
                              WallTime now);
bool is_failover_due(const model::VolumeStandby& standby, const Setting& s);

void begin_failover(model::VolumeStandby& standby, std::string id, bool automatic, const Setting& s);
void advance_failover(model::VolumeStandby& standby, model::FailoverStage to, WallTime now,
                      std::string error = {});
// Takes the standby's result of the stage `promoting`.
void finish_promotion(model::VolumeStandby& standby, model::TrashIds entries, const Setting& s);
NextStep next_in_failover(Turn& turn);

// Ends the pairing, and begins one with `node` unless that is empty.
void pair_with(model::VolumeStandby& standby, const NodeId& node, Rng& rng);

// Makes the event conditional: it is refused if the record has changed since `view`.
void add_condition(model::RecordsChanged& event, const model::RecordKey& key, const model::StateView& view);
// Adds the standby's record to the event, on the condition that it is unchanged since `view`. During a
// failover, its volumes must be unchanged too.
void add_standby(model::RecordsChanged& event, const model::VolumeStandby& standby,
                 const model::StateView& view);
model::RecordsChanged storing_standby(const model::VolumeStandby& standby, const model::StateView& view);

// For FeatureTable::takes_over_volume.
NodeId heir_of_volume(const model::StateView& view, const model::DynamicHostVolume& volume);

}  // namespace core::server
