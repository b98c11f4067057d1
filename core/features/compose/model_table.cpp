// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to the log and the state.
#include "core/features/compose/model/events.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr EventRow kComposeEvents[] = {event_row<ProjectOperationBegun>(),
                                       event_row<ProjectOperationAdvanced>()};
constexpr RecordRow kComposeRecords[] = {record_row<ProjectOperations>()};

}  // namespace

extern const FeatureTable kComposeTable{kComposeEvents, kComposeRecords};

}  // namespace core::model
