// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

// For lists with members that the stored stub does not have, or with a filter on such members: decodes each
// node.
Result<Answer> list_whole(Connection& db, const Range& range, const Chosen& chosen,
                          const ListOptions& options, Page page) {
  TRY(const auto index, table_index(db, Table::nodes));
  TRY(auto rows,
      db.query("SELECT id FROM node WHERE id >= ?1 AND id < ?2 ORDER BY id" + std::string(range.order),
               range.from, range.below));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(const auto loaded, load_node(db, rows.text(0)));
    auto node = *loaded;
    node.secret_id.clear();  // with it, a filter could be used to guess the secret letter by letter
    TRY(const bool wanted, chosen.has(node));
    if (!wanted) continue;
    if (!page.begin_item(rows.text(0))) break;
    page.out() += model::node_stub_to_api(node, options.resources, options.os);
  }
  return std::move(page).finish(index);
}

}  // namespace

std::string node_prefix(const std::string& prefix) {
  const bool plain = prefix.size() <= 8 || prefix.find('-') != std::string::npos;
  if (plain) return prefix;
  auto uuid = uuid_prefix("node", prefix);
  return uuid.ok() ? std::move(uuid).value() : prefix;
}

Result<Answer> list_nodes(Connection& db, const ListOptions& options) {
  const auto range = range_of(node_prefix(options.prefix), options);
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  Page page(options.per_page);
  if (options.resources || options.os || !chosen.all())
    return list_whole(db, range, chosen, options, std::move(page));
  TRY(const auto index, table_index(db, Table::nodes));
  TRY(auto rows, db.query(select_sql(kNodeTable) + " WHERE id >= ?1 AND id < ?2 ORDER BY id" + range.order,
                          range.from, range.below));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more || !page.begin_item(rows.text(0))) break;
    TRY(const auto row, read_row(kNodeTable, rows));
    page.out() += row.stub;
  }
  return std::move(page).finish(index);
}

Result<Answer> get_node(Connection& db, const core::NodeId& id, Shape shape) {
  TRY(const auto node, load_node(db, id.text));
  if (node) {
    Answer answer;
    answer.json = model::node_to_api(*node, shape);
    answer.index = node->modify_index;
    return answer;
  }
  TRY(const auto index, table_index(db, Table::nodes));
  return missing(index);
}

}  // namespace store::state
