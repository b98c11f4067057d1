// SPDX-License-Identifier: MPL-2.0
// The questions that are answered from history entries: what happened to an object, and why it is as it is.
#pragma once

#include <vector>

#include "core/history/history_entry.h"
#include "core/model/view.h"

namespace core::history {

struct Inquiry {
  Subject subject;
  Sight sight;
  Index up_to = {};
  std::size_t count = 0;  // of history entries on a page; those of one entry are never parted
};

struct Page {
  std::vector<HistoryEntry> history_entries;  // oldest first
  Index older;                                // `up_to` of the page before; 0: there is none
};
// The newest history entries of the subject.
Result<Page> history_entries_of(const Walk& walk, const Inquiry& inquiry);

// The last decisive thing that happened to the subject, then its cause, then the cause of that, and so on.
// The chain ends at somebody's request, at what a node reported, where the history begins, or before what the
// asker may not see. Empty: nothing of the subject is known.
Result<std::vector<HistoryEntry>> why(const Walk& walk, const Inquiry& inquiry);

// Adds the name that each token had when it was used, and the user who signed in to get it. `walk` must cover
// the whole history, up to `last`: a token that is not in `now` is named by the entry that deleted it.
Status name_askers(std::vector<HistoryEntry>& history_entries, const Walk& walk, Index last,
                   const model::StateView& now);

}  // namespace core::history
