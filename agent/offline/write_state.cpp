// SPDX-License-Identifier: MPL-2.0
#include "agent/offline/write_state.h"

#include <optional>
#include <string>
#include <utility>

#include "core/base/json.h"
#include "core/filter/filter.h"
#include "core/model/alloc/alloc.h"
#include "core/model/node/node.h"
#include "store/state/read/reader.h"

namespace agent {
namespace {

namespace state = store::state;

using Filter = std::optional<core::filter::Filter>;

template <class T>
core::Result<bool> is_selected(const Filter& filter, const std::string& json) {
  if (!filter) return true;
  TRY(const auto object, core::from_json<T>(json, {.bytes = json.size()}));
  const auto matches = filter->matches(object);
  return matches.ok() && *matches;
}

// Writes `"name":[...]` with the API's JSON of each T that `sql` and the filter select.
template <class T, class Get>
core::Status print_objects(store::Connection& db, std::string_view name, std::string_view sql,
                           const Filter& filter, const Out& out, const Get& get) {
  out(",\n\"" + std::string(name) + "\":[");
  TRY(auto rows, db.query(sql));
  for (bool first = true;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(const state::Answer object, get(rows));
    TRY(const bool wanted, is_selected<T>(filter, object.json));
    if (wanted) out((std::exchange(first, false) ? "\n" : ",\n") + object.json);
  }
  out("]");
  return core::ok_status();
}

core::Status print_all(store::Connection& db, const Filter& filter, const Out& out) {
  using Row = const store::Query&;
  TRY(print_objects<core::model::Node>(
      db, "Nodes", "SELECT id FROM node ORDER BY id", filter, out,
      [&](Row row) { return state::get_node(db, core::NodeId{std::string(row.text(0))}); }));
  TRY(print_objects<core::model::Job>(
      db, "Jobs", "SELECT namespace, id FROM job ORDER BY namespace, id", filter, out, [&](Row row) {
        return state::get_job(db, {std::string(row.text(0)), core::JobId{std::string(row.text(1))}});
      }));
  TRY(print_objects<core::model::Evaluation>(
      db, "Evals", "SELECT id FROM eval ORDER BY id", filter, out,
      [&](Row row) { return state::get_eval(db, core::EvalId{std::string(row.text(0))}); }));
  return print_objects<core::model::Allocation>(
      db, "Allocs", "SELECT id FROM alloc ORDER BY id", filter, out,
      [&](Row row) { return state::get_alloc(db, core::AllocId{std::string(row.text(0))}); });
}

}  // namespace

core::Status write_state(store::Connection& db, const Out& out, std::string_view filter) {
  Filter parsed;
  if (!filter.empty()) {
    auto read = core::filter::Filter::parse(filter);
    if (!read.ok()) return core::within("the filter is not valid", read.error());
    parsed = std::move(*read);
  }
  TRY(const auto meta, state::read_meta(db));
  TRY(const auto index, state::read_index(db));
  TRY(const auto cluster, db.get_text("SELECT cluster_id FROM meta"));
  TRY(const auto region, db.get_text("SELECT region FROM meta"));
  core::json::Writer w;
  w.begin_object();
  w.key("Index");
  w.uint64(index.value);
  w.key("Term");
  w.uint64(meta.last.term.value);
  w.key("ClusterID");
  w.string(cluster.value_or(""));
  w.key("Region");
  w.string(region.value_or(""));
  w.end_object();
  auto head = w.take();
  head.pop_back();
  out(head);
  TRY(print_all(db, parsed, out));
  out("}\n");
  return core::ok_status();
}

}  // namespace agent
