// SPDX-License-Identifier: MPL-2.0
// The files of a database fit only each other, so a seeding must not merge them one by one. A *unit* is
//  - a file with its write-ahead log or journal, as of SQLite and DuckDB;
//  - a folder with a file by which a database engine is known, in which settings may still be written;
//  - a folder that the seed removes as a whole, since it may be a database of any other engine.
// A unit has *diverged* if the volume has a file of it that is neither as last seeded nor as in the new seed.
#pragma once

#include <set>

#include "core/model/volume/seeding.h"

namespace core::model {

// Whether the path has an ending that is usual for a database in a single file, such as ".db".
bool is_named_like_database(const std::string& path);

// Those of the plan's paths that are in a unit which has diverged. `base` is as
// before the plan.
std::set<std::string> paths_of_diverged_units(const SeedEntries& base, const Seed& seed, const SeedPlan& plan,
                                              const ReadSeeded& read);

}  // namespace core::model
