// SPDX-License-Identifier: MPL-2.0
// When the job that polls next asks the repository's host. Hosts ban an address after a few failed logins, so
// failures never make it ask more often than the settings say, apart from the first few.
#pragma once

#include "core/features/git/model/source.h"

namespace core::git {

struct PollTiming {
  std::uint64_t revision = 0;  // these two are of the record at the last poll
  Timestamp poked = {};
  Timestamp poke_seen = {}, due = {};
  std::uint64_t failures = 0;  // in a row
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Revision", &PollTiming::revision);
    visit("Poked", &PollTiming::poked);
    visit("PokeSeen", &PollTiming::poke_seen);
    visit("Due", &PollTiming::due);
    visit("Failures", &PollTiming::failures);
  }

  bool is_due(const Source& source, WallTime now) const;
  void note_poll(const Source& source, WallTime began, WallTime ended, bool failed);
  // Whether the repository has been unreadable for so long that the owner must be told.
  bool is_outage(const Source& source, WallTime now) const;
};

}  // namespace core::git
