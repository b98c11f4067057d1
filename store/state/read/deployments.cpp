// SPDX-License-Identifier: MPL-2.0
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

Status append_deployments(Query& rows, const Chosen& chosen, Page& page) {
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return core::ok_status();
    TRY(const auto row, read_row(kDeploymentTable, rows));
    if (!chosen.all()) {
      model::Deployment deployment;
      TRY(read_json(row.doc, deployment));
      TRY(const bool wanted, chosen.has(deployment));
      if (!wanted) continue;
    }
    if (!page.begin_item(row.id)) return core::ok_status();
    page.out().append(row.doc);
  }
}

// The create_index of the currently registered job. 0 if the job was purged; then all its deployments are
// shown.
Result<std::int64_t> born(Connection& db, const model::JobKey& job) {
  TRY(const auto index,
      db.get_integer("SELECT create_index FROM job WHERE namespace = ?1 AND id = ?2", job.ns, job.id.text));
  return index.value_or(0);
}

}  // namespace

Result<Answer> list_deployments(Connection& db, const ListOptions& options) {
  TRY(const auto prefix, uuid_prefix("deployment", options.prefix));
  const auto range = range_of(prefix, options);
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::deployments));
  Page page(options.per_page);
  TRY(auto rows,
      db.query(select_sql(kDeploymentTable) +
                   " WHERE id >= ?1 AND id < ?2 AND (?3 = '*' OR namespace = ?3) ORDER BY id" + range.order,
               range.from, range.below, options.ns));
  TRY(append_deployments(rows, chosen, page));
  return std::move(page).finish(index);
}

Result<Answer> list_job_deployments(Connection& db, const model::JobKey& job, bool all,
                                    const ListOptions& options) {
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::deployments));
  std::int64_t since = 0;
  if (!all) {
    TRY(since, born(db, job));
  }
  const auto range = range_of("", options);
  Page page(options.per_page);
  TRY(auto rows, db.query(select_sql(kDeploymentTable) +
                              " WHERE namespace = ?1 AND job_id = ?2 AND create_index >= ?3 AND +id >= ?4 "
                              "AND +id < ?5 ORDER BY id" +
                              range.order,
                          job.ns, job.id.text, since, range.from, range.below));
  TRY(append_deployments(rows, chosen, page));
  return std::move(page).finish(index);
}

Result<Answer> latest_deployment(Connection& db, const model::JobKey& job) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::deployments));
  TRY(const auto since, born(db, job));
  TRY(auto rows,
      db.query(select_sql(kDeploymentTable) + " WHERE namespace = ?1 AND job_id = ?2 AND create_index >= ?3 "
                                              "ORDER BY create_index DESC LIMIT 1",
               job.ns, job.id.text, since));
  TRY(const bool found, rows.step());
  if (!found) return Answer{.json = "null", .index = at_least_one(index)};
  TRY(const auto row, read_row(kDeploymentTable, rows));
  return Answer{.json = std::string(row.doc), .index = {row.modify_index}};
}

Result<Answer> get_deployment(Connection& db, const core::DeploymentId& id) {
  {
    TRY(auto rows, db.query(select_sql(kDeploymentTable) + " WHERE id = ?1", id.text));
    TRY(const bool found, rows.step());
    if (found) {
      TRY(const auto row, read_row(kDeploymentTable, rows));
      return Answer{.json = std::string(row.doc), .index = {row.modify_index}};
    }
  }
  TRY(const auto index, table_index(db, Table::deployments));
  return missing(index);
}

}  // namespace store::state
