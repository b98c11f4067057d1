// SPDX-License-Identifier: MPL-2.0
// The history of records: tokens, what operators set by name, and the alerts in a ledger.
#pragma once

#include "core/history/wording.h"

namespace core::history {

bool has_history(const model::Record& record);
// `was` is null if the record is new, `now` if it was removed. The words hold no value of a record but names,
// and the summaries of alerts.
void say_changed(const model::Record* was, const model::Record* now, HistoryEntries& out);

}  // namespace core::history
