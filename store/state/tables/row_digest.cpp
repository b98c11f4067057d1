// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/row_digest.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <limits>
#include <string>
#include <vector>

#include "core/base/assert.h"
#include "core/base/bytes.h"
#include "core/base/digests/digest.h"
#include "store/state/tables/table_sql.h"
#include "store/state/tables/tables.h"

namespace store::state {
namespace {

using core::Errc;
using core::Error;

constexpr std::size_t kKeyShown = 80;

// Rows up to this size are encoded on the stack; a heap allocation for each row would be slow.
constexpr std::size_t kRoomBytes = 2048;
static_assert(std::endian::native == std::endian::little,
              "digests are of little-endian numbers, copied as they are");

bool is_number(const Value& value) {
  return value.kind == ColumnKind::integer || value.kind == ColumnKind::real;
}

std::size_t bytes_at_most(const TableSpec& table, std::span<const Value> values) {
  auto most = sizeof(std::uint32_t) + table.name.size();
  for (const auto& value : values)
    most += 1 + (is_number(value) ? sizeof value.integer : sizeof(std::uint32_t) + value.bytes.size());
  return most;
}

template <class T>
char* put(char* to, T number) {
  std::memcpy(to, &number, sizeof number);
  return to + sizeof number;
}
char* put_text(char* to, std::string_view text) {
  ASSERT(text.size() <= std::numeric_limits<std::uint32_t>::max());
  to = put(to, static_cast<std::uint32_t>(text.size()));
  return to + text.copy(to, text.size());
}

std::string shown(const Value& value) {
  if (value.kind == ColumnKind::integer) return std::to_string(value.integer);
  if (value.kind == ColumnKind::text) return std::string(value.bytes.substr(0, kKeyShown));
  return "?";
}

Error damaged_row(const std::string& path, const TableSpec& table, std::span<const Value> keys) {
  auto detail = path + ": table " + std::string(table.name) + ", row";
  for (const auto& key : keys) detail += " " + shown(key);
  return Error{Errc::corrupt, detail + ": does not match its digest"};
}

Result<RowSum> sum_of(Connection& db, const TableSpec& table) {
  TRY(auto rows, db.query("SELECT digest FROM " + std::string(table.name)));
  for (RowSum sum;; sum.add(rows.integer(0))) {
    TRY(const bool more, rows.step());
    if (!more) return sum;
  }
}

Status check_table(Connection& db, const TableSpec& table) {
  RowSum found;
  {
    TRY(auto rows, db.query(select_sql(table)));
    std::vector<Value> values(table.values());
    for (;;) {
      TRY(const bool more, rows.step());
      if (!more) break;
      TRY(read_values(table, rows, 0, values));
      found.add(rows.integer(width(table) - 1));
    }
  }
  return check_sum(db, table, found);
}

}  // namespace

std::int64_t row_digest(const TableSpec& table, std::span<const Value> values) {
  ASSERT(values.size() == table.values());
  const auto most = bytes_at_most(table, values);
  std::array<char, kRoomBytes> room;
  core::Bytes larger;
  if (most > room.size()) larger.resize(most);
  auto* const begin = larger.empty() ? room.data() : larger.data();
  auto* end = put_text(begin, table.name);
  for (const auto& value : values) {
    *end++ = static_cast<char>(value.kind);
    if (is_number(value))
      end = put(end, value.integer);
    else if (value.kind != ColumnKind::null)
      end = put_text(end, value.bytes);
  }
  return static_cast<std::int64_t>(core::checksum({begin, static_cast<std::size_t>(end - begin)}));
}

Status read_values(const TableSpec& table, const Query& query, int first, std::span<Value> values) {
  for (auto& value : values) value = query.value(first++);
  if (row_digest(table, values) == query.integer(first)) return core::ok_status();
  return damaged_row(query.path(), table, values.first(table.keys()));
}

Result<RowSum> stored_sum(Connection& db, const TableSpec& table) {
  TRY(auto row, db.query("SELECT rows, sum FROM row_sum WHERE name = ?1", table.name));
  TRY(const bool found, row.step());
  if (!found)
    return Error{Errc::corrupt, db.path() + ": the database is damaged: no row count is recorded for table " +
                                    std::string(table.name)};
  return RowSum{.rows = row.integer(0), .sum = row.unsigned_integer(1)};
}

Status store_sum(Connection& db, const TableSpec& table, const RowSum& sum) {
  TRY(db.run("INSERT OR REPLACE INTO row_sum (name, rows, sum) VALUES (?1, ?2, ?3)", table.name, sum.rows,
             sum.sum));
  return core::ok_status();
}

Status check_sum(Connection& db, const TableSpec& table, const RowSum& found) {
  TRY(const auto written, stored_sum(db, table));
  if (found == written) return core::ok_status();
  const auto where = db.path() + ": table " + std::string(table.name);
  if (found.rows == written.rows)
    return Error{Errc::corrupt, where + ": the rows do not match the table's checksum"};
  return Error{Errc::corrupt, where + ": holds " + std::to_string(found.rows) + " rows, " +
                                  std::to_string(written.rows) + " were written"};
}

Status prove_rows(Connection& db, const TableSpec& table) {
  // columns() ends with the digest itself, which is not part of the digested values.
  db.define("row_digest", [&table](std::span<const Value> values) {
    return row_digest(table, values.first(table.values()));
  });
  TRY(db.execute("UPDATE " + std::string(table.name) + " SET digest = row_digest(" + columns(table) + ")"));
  TRY(const auto sum, sum_of(db, table));
  return store_sum(db, table, sum);
}

Status prove_rows(Connection& db) {
  for (const auto* const table : kTables) TRY(prove_rows(db, *table));
  return core::ok_status();
}

Status check_rows(Connection& db) {
  for (const auto* const table : kTables) TRY(check_table(db, *table));
  return core::ok_status();
}

}  // namespace store::state
