// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/dump.h"

#include <string>

#include "core/base/binary.h"
#include "store/state/tables/tables.h"

namespace store::state {
namespace {

using core::Digest;
using core::Result;

// Selects what two files with the same state have in common, in the same order. So `seq` and the digests are
// left out.
std::string all_of(const TableSpec& table) {
  std::string names, keys;
  for (const auto& column : table.columns) (names += names.empty() ? "" : ", ") += column.name;
  for (const auto& column : table.columns.first(table.keys()))
    (keys += keys.empty() ? "" : ", ") += column.name;
  return "SELECT " + names + " FROM " + std::string(table.name) + " ORDER BY " + keys;
}

// Documents are stored under the `seq` of their object, so they are joined with it to sort by id.
std::string statement_for(const TableSpec& table) {
  if (&table == &kNodeDocTable) return "SELECT id, doc FROM node_doc JOIN node ON seq = node ORDER BY id";
  if (&table == &kAllocDocTable) return "SELECT id, doc FROM alloc_doc JOIN alloc ON seq = alloc ORDER BY id";
  return all_of(table);
}

void add_value(core::Writer& row, const Query& query, int column) {
  const auto kind = query.kind(column);
  row.u8(static_cast<std::uint8_t>(kind));
  if (kind == ColumnKind::integer)
    row.i64(query.integer(column));
  else if (kind != ColumnKind::null)
    row.string(query.blob(column));
}

Result<Digest> add_table(Connection& db, const std::string& sql, Digest digest) {
  TRY(auto query, db.query(sql));
  for (;;) {
    TRY(const bool more, query.step());
    if (!more) break;
    core::Writer row;
    for (int column = 0; column < query.columns(); ++column) add_value(row, query, column);
    digest = core::chain(digest, {row.bytes()});
  }
  return core::chain(digest, {sql});  // marks the end of this table's rows
}

}  // namespace

Result<Digest> digest_of(Connection& db) {
  Digest digest;
  for (const auto* const table : kTables) {
    TRY(digest, add_table(db, statement_for(*table), digest));
  }
  return digest;
}

}  // namespace store::state
