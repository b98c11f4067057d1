// SPDX-License-Identifier: MPL-2.0
// Searches a job's history for the first step that is bad.
#pragma once

#include <span>
#include <vector>

#include "core/history/history_entry.h"

namespace core::history {

struct Step {
  Index index;
  std::optional<std::uint64_t> version;  // the last that was submitted by then, if the history has it
};
// The entries after `good` and up to `bad` that changed anything, or with `versions_only` that submitted one.
// `history` is in order.
std::vector<Step> steps_between(std::span<const HistoryEntry> history, Index good, Index bad,
                                bool versions_only);

enum class Verdict { good, bad, unknown };
// The state before `steps` is good. Returns the first bad step, with the unknown ones just before it;
// nothing if the last step is good after all. Judges about log2 of the steps.
Result<std::vector<Step>> bisect(std::span<const Step> steps,
                                 const std::function<Result<Verdict>(const Step&)>& judge);

}  // namespace core::history
