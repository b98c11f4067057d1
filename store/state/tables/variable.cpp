// SPDX-License-Identifier: MPL-2.0
// variable and root_key. Secrets in both are encrypted.
#include "store/state/tables/rows.h"

namespace store::state {

Status write_variable(RowWriter& rows, const model::VariableKey& key, const Dirty::VariableMark& mark) {
  if (!mark.fresh) TRY(rows.remove(kVariableTable, "namespace = ?1 AND path = ?2", {key.ns, key.path}));
  if (!mark.now) return core::ok_status();
  const auto& variable = *mark.now;
  TRY(rows.insert(kVariableTable, {.ns = key.ns,
                                   .path = key.path,
                                   .key_id = variable.sealed.key_id,
                                   .items = variable.sealed.bytes,
                                   .create_index = variable.create_index.value,
                                   .modify_index = variable.modify_index.value,
                                   .create_time = variable.create_time.ns,
                                   .modify_time = variable.modify_time.ns,
                                   .lock = json_if(variable.lock.has_value(), variable.lock)}));
  return core::ok_status();
}

Status write_root_key(RowWriter& rows, const std::string& id, const Dirty::RootKeyMark& mark) {
  if (!mark.fresh) TRY(rows.remove(kRootKeyTable, "id = ?1", {id}));
  if (!mark.now) return core::ok_status();
  const auto& key = *mark.now;
  TRY(rows.insert(kRootKeyTable, {.id = key.id,
                                  .sealed = key.sealed,
                                  .create_time = key.create_time.ns,
                                  .publish_time = key.publish_time.ns,
                                  .rekeying = key.rekeying,
                                  .create_index = key.create_index.value,
                                  .modify_index = key.modify_index.value}));
  return core::ok_status();
}

Result<model::Variable> read_variable(const VariableRow& row) {
  model::Variable out{.key = {std::string(row.ns), std::string(row.path)},
                      .sealed = {std::string(row.key_id), std::string(row.items)},
                      .create_index = {row.create_index},
                      .modify_index = {row.modify_index},
                      .create_time = {row.create_time},
                      .modify_time = {row.modify_time}};
  if (row.lock) TRY(read_json(*row.lock, out.lock));
  return out;
}

Status load_variables(Connection& db, model::Cluster& cluster) {
  Loaded loaded(cluster);
  TRY(load_table(db, kVariableTable, [&](const VariableRow& row) -> Status {
    TRY(auto variable, read_variable(row));
    loaded.add({row.modify_index},
               model::VariableChanged{std::make_shared<const model::Variable>(std::move(variable))});
    return core::ok_status();
  }));
  return load_table(db, kRootKeyTable, [&](const RootKeyRow& row) -> Status {
    loaded.add({row.modify_index}, model::RootKeyChanged{std::make_shared<const model::RootKey>(
                                       model::RootKey{.id = std::string(row.id),
                                                      .sealed = std::string(row.sealed),
                                                      .create_time = {row.create_time},
                                                      .publish_time = {row.publish_time},
                                                      .rekeying = row.rekeying,
                                                      .create_index = {row.create_index},
                                                      .modify_index = {row.modify_index}})});
    return core::ok_status();
  });
}

}  // namespace store::state
