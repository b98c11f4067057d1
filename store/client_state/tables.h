// SPDX-License-Identifier: MPL-2.0
// The tables of a client's database, column by column, and how their rows are read and written. The tables
// themselves are made by the migrations in client_db.cpp.
#pragma once

#include <string>
#include <vector>

#include "store/table.h"

namespace store::client_state {

struct KeptRow {
  Text key, value;
};
inline constexpr Table kKeptTable{"kept", Rows::by_key, column("key", &KeptRow::key, Is::key),
                                  column("value", &KeptRow::value)};

struct JobRow {
  Text key, doc;
};
inline constexpr Table kJobTable{"jobs", Rows::by_key, column("key", &JobRow::key, Is::key),
                                 column("doc", &JobRow::doc)};

struct AllocRow {
  Text id, job, doc;
};
inline constexpr Table kAllocTable{"allocs", Rows::by_key, column("id", &AllocRow::id, Is::key),
                                   column("job", &AllocRow::job), column("doc", &AllocRow::doc)};

struct TaskRow {
  Text alloc_id, task, state = "", handle = "";
};
inline constexpr Table kTaskTable{"tasks",
                                  Rows::by_key,
                                  column("alloc_id", &TaskRow::alloc_id, Is::key),
                                  column("task", &TaskRow::task, Is::key),
                                  column("state", &TaskRow::state),
                                  column("handle", &TaskRow::handle)};

// Selects all rows, in the order of their keys.
std::string select_all_sql(const TableSpec& table);
// Inserts a row. Of one that exists, only the columns in `updated` change.
std::string upsert_sql(const TableSpec& table, std::initializer_list<std::string_view> updated);

template <class Table>
core::Status upsert(Connection& db, const Table& table, const typename Table::Row& row,
                    std::initializer_list<std::string_view> updated) {
  TRY(db.run_all(upsert_sql(table, updated), table.bound(row)));
  return core::ok_status();
}

// `own` makes an object of a row, whose texts last only until the next one is read.
template <class T, class Table, class Own>
core::Result<std::vector<T>> read_all(Connection& db, const Table& table, Own own) {
  TRY(auto query, db.query(select_all_sql(table)));
  std::vector<T> out;
  for (;;) {
    TRY(const bool more, query.step());
    if (!more) return out;
    std::array<Value, Table::kColumns> values;
    for (std::size_t i = 0; i < values.size(); ++i) values[i] = query.value(static_cast<int>(i));
    out.push_back(own(table.row(values)));
  }
}

}  // namespace store::client_state
