// SPDX-License-Identifier: MPL-2.0
// eval. `doc` is the complete API object; the other columns are for people and indexes.
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

Status put_eval(RowWriter& rows, const model::Evaluation& eval, Put how) {
  TRY(rows.put(how, kEvalTable,
               {.id = eval.id.text,
                .ns = eval.ns,
                .job_id = eval.job_id.text,
                .type = eval.type,
                .priority = eval.priority,
                .triggered_by = eval.triggered_by,
                .status = core::to_word(eval.status),
                .description = eval.status_description,
                .create_index = eval.create_index.value,
                .modify_index = eval.modify_index.value,
                .create_time = eval.create_time.ns,
                .modify_time = eval.modify_time.ns,
                .doc = model::eval_to_api(eval)}));
  return core::ok_status();
}

}  // namespace

Status write_eval(RowWriter& rows, const core::EvalId& id, const Dirty::EvalMark& mark) {
  if (mark.now && !mark.whole) return put_eval(rows, *mark.now, Put::update);
  if (!mark.fresh) TRY(rows.remove(kEvalTable, "id = ?1", {id.text}));
  return mark.now ? put_eval(rows, *mark.now, Put::insert) : core::ok_status();
}

Status load_evals(Connection& db, model::Cluster& cluster, Books& books) {
  Loaded loaded(cluster);
  TRY(auto rows, db.query(select_sql(kEvalTable)));
  return load_table(db, kEvalTable, std::move(rows), [&](const EvalRow& row) -> Status {
    auto eval = std::make_shared<model::Evaluation>();
    TRY(read_json(row.doc, *eval));
    books.jobs[eval->job_key()].count(*eval);
    const auto index = eval->modify_index;
    loaded.add(index, model::EvalChanged{std::move(eval)});
    return core::ok_status();
  });
}

}  // namespace store::state
