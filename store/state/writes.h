// SPDX-License-Identifier: MPL-2.0
// Everything that one commit writes: objects of the draft, and copies of the books' entries as they were when
// the draft was sealed. Its content never changes, so one thread can write it while another applies entries
// to the books.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "store/state/apply/draft.h"
#include "store/state/books.h"

namespace store::state {

struct JobWrites {
  model::JobKey key;
  Dirty::JobMark mark;
  model::JobSummary summary;      // of the currently registered version
  std::vector<Version> versions;  // versions whose rows are new or changed; `stored` has its earlier value
};

struct Writes {
  Dirty dirty;  // its jobs are in `jobs`
  std::vector<JobWrites> jobs;
  Position position;
  std::array<Index, kTableCount> table_indexes;
  std::map<std::string, Collection> collections;
  Index first_time_step;  // older steps are deleted
  std::vector<model::JobKey> with_older_versions;
};

// Moves out what must be written, and marks it as stored in the books.
Writes seal(Dirty dirty, Books& books);
// Call after the commit succeeded. Frees the old versions of these jobs that no allocation uses; if a late
// plan needs one, it is read from the file.
void release_bodies(const std::vector<model::JobKey>& jobs, Books& books);

}  // namespace store::state
