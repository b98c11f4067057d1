// SPDX-License-Identifier: MPL-2.0
// The tables of state.db and their numbered migrations. docs/reference/state-schema.md describes every table,
// column and view; a test checks that it matches.
#pragma once

#include <cstdint>

#include "core/base/feature_level.h"
#include "store/sqlite.h"

namespace store::state {

inline constexpr std::int32_t kApplicationId = 0x6e6d7374;  // "nmst"
inline constexpr std::int32_t kSchemaVersion = 15;
// The same tables in a cluster of kLevel5 or kLevel6. Earlier releases cannot read all of its rows and log
// entries, and refuse the version. A file gets it with the level and not by a migration, so until then one
// can go back.
inline constexpr std::int32_t kLevel5SchemaVersion = 16, kLevel6SchemaVersion = 17;
static_assert(core::kNewestLevel == core::kLevel6 && kSchemaVersion < kLevel5SchemaVersion,
              "a new feature level or migration needs a version that the last release refuses");

inline bool has_current_tables(std::int32_t version) {
  return version >= kSchemaVersion && version <= kLevel6SchemaVersion;
}

// Brings the schema of an open database to kSchemaVersion, in one transaction. An empty database gets the
// current tables directly; one of an older release goes through all migrations in between. Errc::unsupported
// if a later release wrote the file.
core::Status migrate(Connection& db);

}  // namespace store::state
