// SPDX-License-Identifier: MPL-2.0
// node and node_doc. `doc` is the API object without the members that change after a registration. `stub` is
// the list entry, ready to be sent.
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

Result<std::int64_t> put_node(RowWriter& rows, const model::Node& node, Put how) {
  return rows.put(how, kNodeTable,
                  {.id = node.id.text,
                   .secret_id = node.secret_id,
                   .name = node.name,
                   .datacenter = node.datacenter,
                   .node_class = node.node_class,
                   .status = core::to_word(node.status),
                   .status_description = node.status_description,
                   .status_updated_at = node.status_updated_at.ns,
                   .eligibility = core::to_word(node.eligibility),
                   .drain = json_if(node.drain.has_value(), node.drain),
                   .events = json_if(!node.events.empty(), node.events),
                   .create_index = node.create_index.value,
                   .modify_index = node.modify_index.value,
                   .stub = model::node_stub_to_api(node)});
}

Status insert_node(RowWriter& rows, const model::Node& node) {
  TRY(const auto seq, put_node(rows, node, Put::insert));
  TRY(rows.insert(kNodeDocTable, {.node = seq, .doc = model::node_without_status(node)}));
  return core::ok_status();
}

Status update_node(RowWriter& rows, const model::Node& node) {
  TRY(put_node(rows, node, Put::update));
  return core::ok_status();
}

Status delete_node(RowWriter& rows, const std::string& id) {
  TRY(rows.remove(kNodeDocTable, "node = (SELECT seq FROM node WHERE id = ?1)", {id}));
  return rows.remove(kNodeTable, "id = ?1", {id});
}

std::string select_nodes() {
  return "SELECT " + columns(kNodeTable, "n") + ", " + columns(kNodeDocTable, "d") +
         " FROM node n LEFT JOIN node_doc d ON d.node = n.seq";
}

struct ReadNode {
  model::NodePtr node;
  std::int64_t digest = 0, document = 0;  // digests of its two rows
};

Result<ReadNode> read_node(const Query& query) {
  TRY(const auto row, read_row(kNodeTable, query));
  const auto behind = width(kNodeTable);
  if (query.is_null(behind))
    return core::Error{core::Errc::corrupt, query.path() + ": node " + std::string(row.id) +
                                                " is damaged: its JSON document is missing"};
  TRY(const auto document, read_row(kNodeDocTable, query, behind));
  auto node = std::make_shared<model::Node>();
  TRY(read_json(document.doc, *node));
  node->id.text = row.id;
  node->secret_id = row.secret_id;
  TRY(read_word(row.status, node->status));
  node->status_description = row.status_description;
  node->status_updated_at = {row.status_updated_at};
  TRY(read_word(row.eligibility, node->eligibility));
  TRY(read_json(row.drain.value_or(""), node->drain));
  TRY(read_json(row.events.value_or(""), node->events));
  node->create_index = {row.create_index};
  node->modify_index = {row.modify_index};
  return ReadNode{std::move(node), row.digest, document.digest};
}

}  // namespace

Status write_node(RowWriter& rows, const core::NodeId& id, const Dirty::NodeMark& mark) {
  if (mark.now && !mark.whole) return update_node(rows, *mark.now);
  if (!mark.fresh) TRY(delete_node(rows, id.text));
  return mark.now ? insert_node(rows, *mark.now) : core::ok_status();
}

Status load_nodes(Connection& db, model::Cluster& cluster) {
  Loaded loaded(cluster);
  RowSum nodes, documents;
  TRY(auto rows, db.query(select_nodes()));
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(auto read, read_node(rows));
    nodes.add(read.digest);
    documents.add(read.document);
    const auto index = read.node->modify_index;
    loaded.add(index, model::NodeChanged{std::move(read.node)});
  }
  TRY(check_sum(db, kNodeTable, nodes));
  return check_sum(db, kNodeDocTable, documents);
}

Result<model::NodePtr> load_node(Connection& db, std::string_view id) {
  TRY(auto row, db.query(select_nodes() + " WHERE n.id = ?1", id));
  TRY(const bool found, row.step());
  if (!found) return model::NodePtr();
  TRY(auto read, read_node(row));
  return std::move(read.node);
}

}  // namespace store::state
