// SPDX-License-Identifier: MPL-2.0
// The history of procedures and of host volumes. Either record may be null.
#pragma once

#include "core/history/wording.h"
#include "core/model/record.h"

namespace core::history {

// Their beginnings and ends. Scheduled backups are left out.
void say_procedures(const model::Record* was, const model::Record* now, HistoryEntries& out);
void say_volume(const model::Record* was, const model::Record* now, HistoryEntries& out);

}  // namespace core::history
