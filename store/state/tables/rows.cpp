// SPDX-License-Identifier: MPL-2.0
#include "store/state/tables/rows.h"

namespace store::state {

Status write_rows(Connection& db, const Writes& writes) {
  const auto& dirty = writes.dirty;
  RowWriter rows(db);
  for (const auto& [id, mark] : dirty.nodes) TRY(write_node(rows, id, mark));
  for (const auto& job : writes.jobs) TRY(write_job(rows, job));
  for (const auto& [id, mark] : dirty.evals) TRY(write_eval(rows, id, mark));
  for (const auto& [id, mark] : dirty.allocs) TRY(write_alloc(rows, id, mark));
  for (const auto& [id, mark] : dirty.deployments) TRY(write_deployment(rows, id, mark));
  for (const auto& [key, mark] : dirty.services) TRY(write_service(rows, key.second, mark));
  for (const auto& [key, mark] : dirty.records) TRY(write_record(rows, key, mark));
  for (const auto& [key, mark] : dirty.variables) TRY(write_variable(rows, key, mark));
  for (const auto& [id, mark] : dirty.root_keys) TRY(write_root_key(rows, id, mark));
  TRY(write_requests(rows, dirty));
  TRY(rows.finish());
  return write_meta(db, writes);
}

Status load_rows(Connection& db, model::Cluster& cluster, Books& books) {
  TRY(load_meta(db, books));
  TRY(load_requests(db, cluster, books));
  TRY(load_nodes(db, cluster));
  TRY(load_jobs(db, cluster, books));
  TRY(load_evals(db, cluster, books));
  TRY(load_deployments(db, cluster));
  TRY(load_services(db, cluster));
  cluster.advance_services(books.table_indexes[static_cast<std::size_t>(Table::services)]);
  TRY(load_records(db, cluster));
  TRY(load_variables(db, cluster));
  return load_allocs(db, cluster, books);
}

}  // namespace store::state
