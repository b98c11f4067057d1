// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/row_writer.h"

#include <algorithm>
#include <string>
#include <vector>

#include "core/base/assert.h"
#include "store/state/tables/table_sql.h"

namespace store::state {
namespace {

std::size_t place_of(const TableSpec& table) {
  const auto at = std::find(kTables.begin(), kTables.end(), &table);
  ASSERT(at != kTables.end());
  return static_cast<std::size_t>(at - kTables.begin());
}

// The SQL text for each table, generated once. Connections cache prepared statements by their text.
class Texts {
 public:
  explicit Texts(std::string (*make)(const TableSpec&), bool only_numbered = false) {
    for (std::size_t i = 0; i < kTables.size(); ++i)
      if (!only_numbered || kTables[i]->has_seq()) texts_[i] = make(*kTables[i]);
  }
  const std::string& of(const TableSpec& table) const { return texts_[place_of(table)]; }

 private:
  std::array<std::string, kTables.size()> texts_;
};

std::string last_sql(const TableSpec& table) { return "SELECT max(seq) FROM " + std::string(table.name); }

}  // namespace

RowWriter::Written& RowWriter::written(const TableSpec& table) { return written_[place_of(table)]; }

Result<std::int64_t> RowWriter::next_seq(const TableSpec& table) {
  static const Texts kTexts(last_sql, true);
  auto& last = written(table).last_seq;
  if (last == 0) {
    TRY(const auto found, db_.get_integer(kTexts.of(table)));
    last = found.value_or(0);
  }
  return ++last;
}

std::int64_t RowWriter::digest_of_row(const TableSpec& table, std::span<const Bound> values,
                                      std::int64_t seq) {
  digested_.clear();
  for (const auto& value : values) digested_.push_back(value.value());
  if (table.has_seq()) digested_.push_back(Bound(seq).value());
  return row_digest(table, digested_);
}

const Update& RowWriter::usual_update(const TableSpec& table) {
  static const auto kUpdates = [] {
    std::array<Update, kTables.size()> out;
    for (std::size_t i = 0; i < kTables.size(); ++i)
      if (kTables[i]->has_seq()) out[i] = update_of(*kTables[i]);
    return out;
  }();
  return kUpdates[place_of(table)];
}

Result<std::int64_t> RowWriter::insert_values(const TableSpec& table, std::span<const Bound> values) {
  static const Texts kTexts(insert_sql);
  std::int64_t seq = 0;
  if (table.has_seq()) {
    TRY(seq, next_seq(table));
  }
  const auto digest = digest_of_row(table, values, seq);
  bound_.assign(values.begin(), values.end());
  if (table.has_seq()) bound_.emplace_back(seq);
  bound_.emplace_back(digest);
  TRY(db_.run_all(kTexts.of(table), bound_));
  written(table).change.add(digest);
  return seq;
}

Result<std::int64_t> RowWriter::update_values(const TableSpec& table, std::span<const Bound> values,
                                              const Update& update) {
  static const Texts kFind(find_sql, true);
  std::int64_t seq = 0, before = 0;
  {
    TRY(auto row, db_.query_all(kFind.of(table), values.first(table.keys())));
    TRY(const bool found, row.step());
    if (!found)
      return core::Error{core::Errc::corrupt, db_.path() + ": table " + std::string(table.name) +
                                                  ": lacks a row that was written"};
    seq = row.integer(0);
    before = row.integer(1);
  }
  const auto digest = digest_of_row(table, values, seq);
  bound_.clear();
  for (const auto column : update.columns) bound_.push_back(values[column]);
  bound_.emplace_back(digest);
  bound_.emplace_back(seq);
  TRY(db_.run_all(update.sql, bound_));
  written(table).change.add(digest);
  written(table).change.drop(before);
  return seq;
}

Status RowWriter::remove(const TableSpec& table, std::string_view condition,
                         std::initializer_list<Bound> values) {
  std::string sql = "DELETE FROM ";
  ((sql += table.name) += " WHERE ") += condition;
  TRY(auto rows, db_.query_all(sql += " RETURNING digest", values));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return core::ok_status();
    written(table).change.drop(rows.integer(0));
  }
}

Status RowWriter::finish() {
  for (const auto* const table : kTables) {
    auto& change = written(*table).change;
    if (change == RowSum{}) continue;
    TRY(auto sum, stored_sum(db_, *table));
    sum.add(change);
    TRY(store_sum(db_, *table, sum));
    change = {};
  }
  return core::ok_status();
}

}  // namespace store::state
