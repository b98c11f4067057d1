// SPDX-License-Identifier: MPL-2.0
// A trial cluster is restored from the backup of a cluster that may still run. It only reads what the two
// share.
#pragma once

#include "core/model/view.h"

namespace core::model {

inline const RecordKey kTrialRecord{RecordKind::cluster, "trial"};

inline bool is_trial(const StateView& view) { return view.record(kTrialRecord) != nullptr; }

}  // namespace core::model
