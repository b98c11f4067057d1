// SPDX-License-Identifier: MPL-2.0
// Writes rows with their digests and updates the sum of each table (row_digest.h).
#pragma once

#include <array>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "store/state/tables/row_digest.h"
#include "store/state/tables/table_sql.h"
#include "store/state/tables/tables.h"

namespace store::state {

enum class Put { insert, update };

// For one transaction: call finish() before its commit. Values of rows are borrowed, not copied.
class RowWriter {
 public:
  explicit RowWriter(Connection& db) : db_(db) {}

  // Returns the row's `seq`, or 0 if the table has none.
  template <class Table>
  Result<std::int64_t> insert(const Table& table, const typename Table::Row& row) {
    return insert_values(table, table.bound(row));
  }
  // Writes the columns that may change. The digest covers the whole row, so `row` must have all values.
  // Errc::corrupt if no row has that key.
  template <class Table>
  Result<std::int64_t> update(const Table& table, const typename Table::Row& row) {
    return update_values(table, table.bound(row), usual_update(table));
  }
  // The same for fewer columns. REQUIRES: the others are stored exactly as `row` has them.
  template <class Table>
  Result<std::int64_t> update(const Table& table, const typename Table::Row& row, const Update& some) {
    return update_values(table, table.bound(row), some);
  }
  template <class Table>
  Result<std::int64_t> put(Put how, const Table& table, const typename Table::Row& row) {
    return how == Put::insert ? insert(table, row) : update(table, row);
  }
  // Deletes the rows that match the condition; all rows if none is given.
  Status remove(const TableSpec& table, std::string_view condition = "true",
                std::initializer_list<Bound> values = {});
  // Stores the sums in the database.
  Status finish();

  Connection& db() { return db_; }

 private:
  struct Written {
    RowSum change{};            // difference to the stored sum
    std::int64_t last_seq = 0;  // 0: unknown
  };
  Result<std::int64_t> insert_values(const TableSpec& table, std::span<const Bound> values);
  Result<std::int64_t> update_values(const TableSpec& table, std::span<const Bound> values,
                                     const Update& update);
  static const Update& usual_update(const TableSpec& table);
  // `seq` counts only if the table has one.
  std::int64_t digest_of_row(const TableSpec& table, std::span<const Bound> values, std::int64_t seq);
  Written& written(const TableSpec& table);
  Result<std::int64_t> next_seq(const TableSpec& table);

  Connection& db_;
  std::array<Written, kTables.size()> written_;
  // Of the row that is being written; members, so that no row allocates them.
  std::vector<Bound> bound_;
  std::vector<Value> digested_;
};

}  // namespace store::state
