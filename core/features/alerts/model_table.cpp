// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to the log and the state.
#include "core/features/alerts/alerts.h"
#include "core/model/feature_table.h"

namespace core::model {
namespace {

constexpr RecordRow kAlertRecordRows[] = {record_row<health::Ledger>(), record_row<health::Silence>()};

}  // namespace

extern const FeatureTable kAlertsTable{.records = kAlertRecordRows};

}  // namespace core::model
