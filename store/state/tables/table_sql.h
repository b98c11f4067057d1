// SPDX-License-Identifier: MPL-2.0
// Generates SQL from the declaration of a table. Every table also has a column `digest` after the declared
// ones (row_digest.h).
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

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
// Sets some columns and the digest of one row. The parameters are the values of these columns, the digest,
// and the row's `seq`.
struct Update {
  std::string sql;
  std::vector<std::size_t> columns;  // their places in the table
};
// Of the named columns; without names, of all that may change. REQUIRES: the table has a `seq`.
Update update_of(const TableSpec& table, std::initializer_list<std::string_view> names = {});
// Selects `seq` and `digest` of a row; the parameters are its key. REQUIRES: the table has a `seq`.
std::string find_sql(const TableSpec& table);

}  // namespace store::state
