// SPDX-License-Identifier: MPL-2.0
// The answers of /v1/history, as the commands read them.
#pragma once

#include <vector>

#include "cli/call.h"
#include "core/history/history_entry.h"

namespace cli {

inline constexpr std::string_view kHistoryFailing = "Error querying the history";

struct HistoryReach {
  core::Index index, begins, ends;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &HistoryReach::index);
    visit("Begins", &HistoryReach::begins);
    visit("Ends", &HistoryReach::ends);
  }
};

struct HistoryPage {
  std::vector<core::history::HistoryEntry> changes;
  core::Index older, begins;
  bool truncated = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Changes", &HistoryPage::changes);
    visit("Older", &HistoryPage::older);
    visit("Begins", &HistoryPage::begins);
    visit("Truncated", &HistoryPage::truncated);
  }
};

}  // namespace cli
