// SPDX-License-Identifier: MPL-2.0
// What a volume's record remembers beside its base: who had a path, and which revisions have seeded it.
#pragma once

#include "core/client/seeding/data_paths.h"

namespace core::client {

// A record is stored with `absent` apart, and used with all of it in `base`.
model::SeedRecord with_whole_base(model::SeedRecord record);
model::SeedRecord with_absent_apart(model::SeedRecord record);

// Both do nothing for an empty checkout.
bool has_checkout(const model::SeedNote& note, const std::string& checkout);
void add_checkout(model::SeedNote& note, const std::string& checkout);

// Before a record gets its first notes, adds the unknown revision that has left its base.
void note_earlier_revision(model::SeedRecord& record);
bool has_seeded(const model::SeedRecord& record, const std::string& revision);
// The revisions that would change no source at `top`. An empty one stands for the unknown revision.
std::vector<std::string> current_revisions(const model::SeedRecord& record, const std::string& top);

// Records that the seeding has ended with the base `after`.
void complete_record(model::SeedRecord& record, const SortedSeed& sorted, model::SeedEntries after);

}  // namespace core::client
