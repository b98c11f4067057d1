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

// Whether the name is usual for a file of settings, or for a placeholder.
bool is_named_like_settings(const std::string& path);
// The file of a database and its possible logs, of which `path` is one. The database comes first.
std::vector<std::string> database_with_logs(const std::string& path);
// The folders of database engines, and the files that have a log beside them, with these logs.
std::set<std::string> database_paths(const SeedEntries& entries);

// Those of the plan's paths that are in a unit which has diverged. `base` is as
// before the plan.
std::set<std::string> paths_of_diverged_units(const SeedEntries& base, const Seed& seed, const SeedPlan& plan,
                                              const ReadSeeded& read);

}  // namespace core::model
