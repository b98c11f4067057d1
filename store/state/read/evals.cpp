// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/eval.h"
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

Status append_eval(std::string& out, const EvalRow& row, Shape shape) {
  if (shape == Shape::current) {
    out.append(row.doc);
    return core::ok_status();
  }
  model::Evaluation eval;
  TRY(read_json(row.doc, eval));
  out += model::eval_to_api(eval, shape);
  return core::ok_status();
}

Result<bool> is_chosen(const EvalRow& row, const Chosen& chosen) {
  if (chosen.all()) return true;
  model::Evaluation eval;
  TRY(read_json(row.doc, eval));
  return chosen.has(eval);
}

Status append_each(Query& rows, const Chosen& chosen, Shape shape, Page& page) {
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) return core::ok_status();
    TRY(const auto row, read_row(kEvalTable, rows));
    TRY(const bool wanted, is_chosen(row, chosen));
    if (!wanted) continue;
    if (!page.begin_item(row.id)) return core::ok_status();
    TRY(append_eval(page.out(), row, shape));
  }
}

}  // namespace

Result<Answer> list_evals(Connection& db, const ListOptions& options) {
  TRY(const auto prefix, uuid_prefix("eval", options.prefix));
  const auto range = range_of(prefix, options);
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::evals));
  Page page(options.per_page);
  TRY(auto rows, db.query(select_sql(kEvalTable) +
                              " WHERE id >= ?1 AND id < ?2 AND (?3 = '*' OR namespace = ?3)"
                              " AND (?4 = '' OR job_id = ?4) AND (?5 = '' OR status = ?5) ORDER BY id" +
                              range.order,
                          range.from, range.below, options.ns, options.job, options.status));
  TRY(append_each(rows, chosen, options.shape, page));
  return std::move(page).finish(index);
}

Result<Answer> list_job_evals(Connection& db, const model::JobKey& job, const ListOptions& options) {
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::evals));
  const auto range = range_of("", options);
  Page page(options.per_page);
  TRY(auto rows, db.query(select_sql(kEvalTable) +
                              " WHERE namespace = ?1 AND job_id = ?2 AND +id >= ?3 AND +id < ?4 ORDER BY id" +
                              range.order,
                          job.ns, job.id.text, range.from, range.below));
  TRY(append_each(rows, chosen, options.shape, page));
  return std::move(page).finish(index);
}

Result<Answer> get_eval(Connection& db, const core::EvalId& id, Shape shape) {
  {
    TRY(auto rows, db.query(select_sql(kEvalTable) + " WHERE id = ?1", id.text));
    TRY(const bool found, rows.step());
    if (found) {
      TRY(const auto row, read_row(kEvalTable, rows));
      Answer answer{.json = {}, .index = {row.modify_index}};
      TRY(append_eval(answer.json, row, shape));
      return answer;
    }
  }
  TRY(const auto index, table_index(db, Table::evals));
  return missing(index);
}

}  // namespace store::state
