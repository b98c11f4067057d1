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
// The same tables in a cluster of kLevel5 or later. Earlier releases cannot read all of its rows and log
// entries, and refuse the version. A file gets it with the level and not by a migration, so until then one
// can go back.
constexpr std::int32_t schema_version_at(core::FeatureLevel level) {
  return 16 + static_cast<std::int32_t>(level.value - core::kLevel5.value);
}
inline constexpr std::int32_t kNewestSchemaVersion = schema_version_at(core::kNewestLevel);
static_assert(kSchemaVersion < schema_version_at(core::kLevel5),
              "a migration needs a version that the last release refuses");

inline bool has_current_tables(std::int32_t version) {
  return version >= kSchemaVersion && version <= kNewestSchemaVersion;
}

// Brings the schema of an open database to kSchemaVersion, in one transaction. An empty database gets the
// current tables directly; one of an older release goes through all migrations in between. Errc::unsupported
// if a later release wrote the file.
core::Status migrate(Connection& db);

}  // namespace store::state
