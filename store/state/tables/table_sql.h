// SPDX-License-Identifier: MPL-2.0
// Generates SQL from the declaration of a table. Every table also has a column `digest` after the declared
// ones (row_digest.h).
#pragma once

#include <string>
#include <string_view>

#include "store/table.h"

namespace store::state {

// Columns are in the order in which migrations added them, so a new database has the same schema as an
// upgraded one.
std::string create_sql(const TableSpec& table);
// "a.id, a.name, ..., a.seq, a.digest": the columns that read_row() expects.
std::string columns(const TableSpec& table, std::string_view alias = {});
// Selects all rows; the caller may append a WHERE clause.
std::string select_sql(const TableSpec& table);
// The parameters are the row's values, then the digest.
std::string insert_sql(const TableSpec& table);
// Same parameters. Updates the columns that may change, in the row with that `seq`. REQUIRES: the table has a
// `seq`.
std::string update_sql(const TableSpec& table);
// Selects `seq` and `digest` of a row; the parameters are its key. REQUIRES: the table has a `seq`.
std::string find_sql(const TableSpec& table);

}  // namespace store::state
