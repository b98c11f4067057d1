// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the history (core/base/feature.h). Procedures are in it without a row here.
#pragma once

#include <span>

#include "core/base/feature.h"
#include "core/history/wording.h"

namespace core::history {

struct RecordHistory {
  bool (*applies)(const model::Record&);
  // `was` is null if the record is new, `now` if it was removed.
  void (*say_changed)(const model::Record* was, const model::Record* now, HistoryEntries&);
};

struct FeatureTable {
  std::span<const RecordHistory> records = {};
};

// The entry for something that operators set by name. `name` is such as "ACL policy deploy".
void say_setting(std::string name, const model::Record* was, const model::Record* now, HistoryEntries& out);

}  // namespace core::history
