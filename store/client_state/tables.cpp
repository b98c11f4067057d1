// SPDX-License-Identifier: MPL-2.0
#include "store/client_state/tables.h"

namespace store::client_state {
namespace {

std::string names_of(std::span<const ColumnSpec> columns) {
  std::string out;
  for (const auto& column : columns) out.append(out.empty() ? "" : ", ").append(column.name);
  return out;
}

}  // namespace

std::string select_all_sql(const TableSpec& table) {
  return "SELECT " + names_of(table.columns) + " FROM " + std::string(table.name) + " ORDER BY " +
         names_of(table.columns.first(table.keys()));
}

std::string upsert_sql(const TableSpec& table, std::initializer_list<std::string_view> updated) {
  std::string parameters = "?", changes;
  for (std::size_t i = 1; i < table.columns.size(); ++i) parameters += ", ?";
  for (const auto name : updated)
    changes.append(changes.empty() ? "UPDATE SET " : ", ").append(name).append(" = excluded.").append(name);
  return "INSERT INTO " + std::string(table.name) + " (" + names_of(table.columns) + ") VALUES (" +
         parameters + ") ON CONFLICT DO " + (changes.empty() ? "NOTHING" : changes);
}

}  // namespace store::client_state
