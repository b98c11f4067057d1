// SPDX-License-Identifier: MPL-2.0
#include "core/model/access/auth_method.h"
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {

Result<Answer> list_variables(Connection& db, const ListOptions& options) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::variables));
  TRY(const auto chosen, Chosen::by(options));
  // A page token is a path or, for all namespaces, "<namespace>/<path>". Namespaces contain no slash.
  const bool all = options.ns == "*";
  const std::string order = options.reverse ? " DESC" : "";
  TRY(auto rows, db.query(select_sql(kVariableTable) +
                              " WHERE (?1 = '*' OR namespace = ?1) AND substr(path, 1, length(?2)) = ?2"
                              " AND substr(path, 1, 1) <> '@' ORDER BY namespace" +
                              order + ", path" + order,
                          options.ns, options.prefix));
  Page page(options.per_page);
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return std::move(page).finish(index);
    TRY(const auto row, read_row(kVariableTable, rows));
    TRY(const auto variable, read_variable(row));
    if (variable.key.path.starts_with(model::kTokenSecrets) &&
        !options.prefix.starts_with(model::kTokenSecrets))
      continue;
    auto meta = model::meta_of(variable);
    if (meta.lock) meta.lock->id.clear();  // only its holder knows it, and filters must not find it out
    const auto token = all ? meta.ns + "/" + meta.path : meta.path;
    const auto is_before = [&] {
      const auto slash = options.next_token.find('/');
      if (!all || slash == std::string::npos)
        return options.reverse ? token > options.next_token : token < options.next_token;
      const auto here = std::pair(std::string_view(meta.ns), std::string_view(meta.path));
      const auto from = std::pair(std::string_view(options.next_token).substr(0, slash),
                                  std::string_view(options.next_token).substr(slash + 1));
      return options.reverse ? here > from : here < from;
    };
    if (!options.next_token.empty() && is_before()) continue;
    TRY(const bool wanted, chosen.has(meta));
    if (!wanted) continue;
    if (!page.begin_item(token)) return std::move(page).finish(index);
    page.out() += core::to_json(meta);
  }
}

Result<Answer> get_variable(Connection& db, const model::VariableKey& key) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::variables));
  TRY(auto rows,
      db.query(select_sql(kVariableTable) + " WHERE namespace = ?1 AND path = ?2", key.ns, key.path));
  TRY(const bool there, rows.step());
  if (!there || model::is_internal(key)) return missing(index);
  TRY(const auto row, read_row(kVariableTable, rows));
  TRY(const auto variable, read_variable(row));
  return Answer{.json = core::to_json(model::StoredVariable{model::meta_of(variable), variable.sealed}),
                .index = at_least_one(variable.modify_index)};
}

}  // namespace store::state
