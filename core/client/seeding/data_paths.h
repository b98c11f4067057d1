// SPDX-License-Identifier: MPL-2.0
// Tells the data in a seed from its source. Only source is merged.
//
// Data comes in *units*. A unit is a folder that the owner has declared, the folder of a database engine, a
// database with its logs, or a folder that git ignores and in which a task has written. An ignored file in
// another folder is data if a task has written it or a file beside it. Programs that no task has changed stay
// source, and so do such settings outside of an ignored folder.
//
// A unit moves in if the volume has never had any of it. Afterwards no seed changes it or adds to it. The
// record remembers what is data, so that also holds for a seed that knows less, such as that of an earlier
// release.
#pragma once

#include "core/client/seeding/seeder.h"

namespace core::client {

struct SortedSeed {
  // To be merged. Where the volume must stay as it is, it has the entry of the base.
  model::Seed source;
  std::vector<std::string> data = {}, changed_data = {}, moving_in = {}, kept = {};  // see model::SeedPlan
  bool has_notes = false;  // false: neither the seed nor the volume knows of data, and all is source
};

// Updates the notes of the record, and takes data into its base that the volume has exactly as the seed has.
// REQUIRES: the record is with_whole_base().
SortedSeed sort_seed(const SeedTarget& volume, const model::Seed& seed, model::SeedRecord& record);

}  // namespace core::client
