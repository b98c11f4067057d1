// SPDX-License-Identifier: MPL-2.0
// The procedures of a feature (core/base/feature.h). The kernel has none of its own.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/base/feature.h"
#include "core/model/stored_record.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

inline constexpr bool kCancelable = true;
inline constexpr Stage kDone{"done", "Done"}, kFailed{"failed", "Failed"};

struct KindRow {
  Kind kind;
  std::span<const Stage> stages;
};

// The records that stand for procedures.
struct Source {
  model::RecordPlace place;
  // Those that have ended and are still known, and last the one that is under way, if any.
  std::vector<Procedure> (*procedures_in)(const model::Record&);
  // Optional: only the one that is under way, for records with many that have ended.
  std::optional<Procedure> (*active_in)(const model::Record&) = nullptr;
  // Optional: sets the stage and the error of one that has ended, and that the record no longer lists.
  void (*explain_end)(const model::Record&, Procedure&) = nullptr;
};

struct FeatureTable {
  std::span<const KindRow> kinds = {};
  std::span<const Source> sources = {};
};

}  // namespace core::procedures
