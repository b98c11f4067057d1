// SPDX-License-Identifier: MPL-2.0
// Detects damaged rows. SQLite notices a malformed page, but not a changed byte in a value. So each row has a
// digest of its table's name and its columns, and the table `row_sum` holds the number of rows of each table
// and the sum of their digests. This detects changed bytes, rows under a wrong key, lost rows, and deleted
// rows that reappear.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "store/table.h"

namespace store::state {

using core::Result;
using core::Status;

// The digest of a row's values in the order of the table's columns, with `seq` last.
std::int64_t row_digest(const TableSpec& table, std::span<const Value> values);

// Reads the current row of the query into `values`, from column `first` on; the query must select what
// columns() lists. Errc::corrupt, with file, table and row, if the digest does not match.
Status read_values(const TableSpec& table, const Query& query, int first, std::span<Value> values);

// A row and its verified digest. Texts are borrowed until the query's next step.
template <class Row>
struct Proved : Row {
  std::int64_t digest = 0;
};
template <class Table>
Result<Proved<typename Table::Row>> read_row(const Table& table, const Query& query, int first = 0) {
  std::array<Value, Table::kColumns + 1> values;
  TRY(read_values(table, query, first, std::span(values).first(table.values())));
  return Proved<typename Table::Row>{table.row(values),
                                     query.integer(first + static_cast<int>(table.values()))};
}
// Number of columns that this table takes in a query; the columns of a joined table begin after them.
inline int width(const TableSpec& table) { return static_cast<int>(table.values()) + 1; }

// Number of rows and sum of their digests.
struct RowSum {
  std::int64_t rows = 0;
  std::uint64_t sum = 0;
  void add(std::int64_t digest) { ++rows, sum += static_cast<std::uint64_t>(digest); }
  void drop(std::int64_t digest) { --rows, sum -= static_cast<std::uint64_t>(digest); }
  void add(const RowSum& more) { rows += more.rows, sum += more.sum; }
  friend bool operator==(const RowSum&, const RowSum&) = default;
};
Result<RowSum> stored_sum(Connection& db, const TableSpec& table);
Status store_sum(Connection& db, const TableSpec& table, const RowSum& sum);
// Errc::corrupt if rows of the table are missing or were not written by us.
Status check_sum(Connection& db, const TableSpec& table, const RowSum& found);

// Computes the digests of all rows, whatever they contain, and the table's sum; for one table or for all.
// REQUIRES: in a transaction.
Status prove_rows(Connection& db, const TableSpec& table);
Status prove_rows(Connection& db);
// Errc::corrupt if any row differs from what was written.
Status check_rows(Connection& db);

}  // namespace store::state
