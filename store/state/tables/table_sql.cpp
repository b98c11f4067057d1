// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/table_sql.h"

#include <algorithm>
#include <vector>

#include "core/base/assert.h"

namespace store::state {
namespace {

// The schema version that added the digest column to every table.
constexpr int kDigestSince = 4;

std::string joined(const std::vector<std::string>& parts, std::string_view between) {
  std::string out;
  for (const auto& part : parts) (out += out.empty() ? "" : between) += part;
  return out;
}

std::string parameter(std::size_t position) { return "?" + std::to_string(position); }

std::vector<std::string> key_names(const TableSpec& table) {
  std::vector<std::string> out;
  for (const auto& column : table.columns.first(table.keys())) out.emplace_back(column.name);
  return out;
}

// The constraint after a column's type.
std::string constraint(const TableSpec& table, const ColumnSpec& column) {
  const bool whole_key = column.is == Is::key && table.keys() == 1;
  if (whole_key && table.rows == Rows::single)
    return " PRIMARY KEY CHECK (" + std::string(column.name) + " = 1)";
  if (whole_key && table.rows == Rows::by_key) return " PRIMARY KEY";
  if (whole_key) return " NOT NULL UNIQUE";
  if (column.nullable) return "";
  if (column.since == 0) return " NOT NULL";
  return column.type == "INTEGER" ? " NOT NULL DEFAULT 0" : " NOT NULL DEFAULT ''";
}

// A table with a single integer key needs no WITHOUT ROWID: SQLite uses such a key as the rowid.
bool without_rowid(const TableSpec& table) {
  return table.rows == Rows::by_key && (table.keys() > 1 || table.columns.front().type != "INTEGER");
}

}  // namespace

std::string create_sql(const TableSpec& table) {
  std::vector<std::string> lines;
  if (table.has_seq()) lines.emplace_back("seq INTEGER PRIMARY KEY");
  const auto add = [&](bool before_digest) {
    for (const auto& column : table.columns)
      if ((column.since <= kDigestSince) == before_digest)
        lines.push_back(std::string(column.name) + " " + std::string(column.type) +
                        constraint(table, column));
  };
  add(true);
  lines.emplace_back("digest INTEGER NOT NULL DEFAULT 0");
  add(false);
  if (table.keys() > 1)
    lines.push_back((table.has_seq() ? "UNIQUE (" : "PRIMARY KEY (") + joined(key_names(table), ", ") + ")");
  return "CREATE TABLE " + std::string(table.name) + " (\n  " + joined(lines, ",\n  ") + "\n)" +
         (without_rowid(table) ? " WITHOUT ROWID" : "") + ";\n";
}

std::string columns(const TableSpec& table, std::string_view alias) {
  const auto prefix = alias.empty() ? std::string() : std::string(alias) + ".";
  std::string out;
  for (const auto& column : table.columns) ((out += prefix) += column.name) += ", ";
  if (table.has_seq()) out += prefix + "seq, ";
  return out + prefix + "digest";
}

std::string select_sql(const TableSpec& table) {
  return "SELECT " + columns(table) + " FROM " + std::string(table.name);
}

std::string insert_sql(const TableSpec& table) {
  std::vector<std::string> parameters;
  for (std::size_t i = 1; i <= table.values() + 1; ++i) parameters.push_back(parameter(i));
  return "INSERT INTO " + std::string(table.name) + " (" + columns(table) + ") VALUES (" +
         joined(parameters, ", ") + ")";
}

Update update_of(const TableSpec& table, std::initializer_list<std::string_view> names) {
  ASSERT(table.has_seq());
  Update out;
  std::vector<std::string> sets;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const auto& column = table.columns[i];
    if (column.is != Is::changing) continue;
    if (names.size() > 0 && std::find(names.begin(), names.end(), column.name) == names.end()) continue;
    out.columns.push_back(i);
    sets.push_back(std::string(column.name) + " = " + parameter(out.columns.size()));
  }
  ASSERT(names.size() == 0 || names.size() == out.columns.size());
  sets.push_back("digest = " + parameter(out.columns.size() + 1));
  out.sql = "UPDATE " + std::string(table.name) + " SET " + joined(sets, ", ") +
            " WHERE seq = " + parameter(out.columns.size() + 2);
  return out;
}

std::string find_sql(const TableSpec& table) {
  ASSERT(table.has_seq());
  std::vector<std::string> conditions;
  for (const auto& name : key_names(table))
    conditions.push_back(name + " = " + parameter(conditions.size() + 1));
  return "SELECT seq, digest FROM " + std::string(table.name) + " WHERE " + joined(conditions, " AND ");
}

}  // namespace store::state
