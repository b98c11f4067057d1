// SPDX-License-Identifier: MPL-2.0
// deployment. `doc` is the complete API object; the other columns are for people and indexes.
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

Status put_deployment(RowWriter& rows, const model::Deployment& deployment, Put how) {
  TRY(rows.put(how, kDeploymentTable,
               {.id = deployment.id.text,
                .ns = deployment.ns,
                .job_id = deployment.job_id.text,
                .job_version = deployment.job_version,
                .status = core::to_word(deployment.status),
                .description = deployment.status_description,
                .create_index = deployment.create_index.value,
                .modify_index = deployment.modify_index.value,
                .doc = core::to_json(deployment)}));
  return core::ok_status();
}

}  // namespace

Status write_deployment(RowWriter& rows, const core::DeploymentId& id, const Dirty::DeploymentMark& mark) {
  if (mark.now) return put_deployment(rows, *mark.now, mark.fresh ? Put::insert : Put::update);
  return mark.fresh ? core::ok_status() : rows.remove(kDeploymentTable, "id = ?1", {id.text});
}

Status load_deployments(Connection& db, model::Cluster& cluster) {
  Loaded loaded(cluster);
  TRY(auto rows, db.query(select_sql(kDeploymentTable)));
  return load_table(db, kDeploymentTable, std::move(rows), [&](const DeploymentRow& row) -> Status {
    auto deployment = std::make_shared<model::Deployment>();
    TRY(read_json(row.doc, *deployment));
    const auto index = deployment->modify_index;
    loaded.add(index, model::DeploymentChanged{std::move(deployment)});
    return core::ok_status();
  });
}

}  // namespace store::state
