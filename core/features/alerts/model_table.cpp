// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to the log and the state.
#include "core/features/alerts/outage.h"
#include "core/features/alerts/receiver.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr RecordRow kAlertRecordRows[] = {record_row<health::Ledger>(), record_row<health::Silence>(),
                                          record_row<health::Receiver>(),
                                          single_record_row<health::Outage>(health::Outage::kPlace.prefix)};
constexpr EventRow kAlertEventRows[] = {event_row<ReceiverChanged>()};

}  // namespace

extern const FeatureTable kAlertsTable{.events = kAlertEventRows, .records = kAlertRecordRows};

}  // namespace core::model
