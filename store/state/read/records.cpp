// SPDX-License-Identifier: MPL-2.0
// Records: objects that operators set by name. Answers are the stored document plus the indexes.
#include <algorithm>

#include "core/base/json_members.h"
#include "core/model/access/acl.h"
#include "core/model/access/auth_method.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"
#include "store/state/read/list.h"
#include "store/state/tables/rows.h"

namespace store::state {
namespace {

using model::RecordKind;

template <class T>
Result<bool> chooses_as(const Chosen& chosen, const model::Record& record) {
  TRY(const auto value, model::decode_record<T>(record));
  return chosen.has(value);
}

Result<bool> record_is_chosen(const Chosen& chosen, const model::Record& record) {
  if (chosen.all()) return true;
  switch (record.kind) {
    case RecordKind::name_space:
      return chooses_as<model::Namespace>(chosen, record);
    case RecordKind::node_pool:
      return chooses_as<model::NodePool>(chosen, record);
    case RecordKind::acl_policy:
      return chooses_as<model::AclPolicy>(chosen, record);
    case RecordKind::acl_role:
      return chooses_as<model::AclRole>(chosen, record);
    case RecordKind::acl_token:
      return chooses_as<model::AclToken>(chosen, record);
    case RecordKind::acl_auth_method:
      // Everybody may list them, so a filter must not find out more than the list shows.
      return chooses_as<model::AuthMethodStub>(chosen, record);
    case RecordKind::acl_binding_rule:
      return chooses_as<model::BindingRule>(chosen, record);
    case RecordKind::acl_secret:
    case RecordKind::acl_bootstrap:
    case RecordKind::csi_volume:  // core/server/queries/csi_answers.cpp
    case RecordKind::csi_listing:
    case RecordKind::host_volume:  // core/server/queries/host_volume_answers.cpp
    case RecordKind::host_volume_claim:
    case RecordKind::volume_move:
    case RecordKind::volume_history:
    case RecordKind::autopilot:
    case RecordKind::cluster:
    case RecordKind::job_attachments:
    case RecordKind::volume_backups:
    case RecordKind::job_health:
    case RecordKind::name_address:
    case RecordKind::problem:
    case RecordKind::scheduler_config:
    case RecordKind::scaling_events:  // core/server/queries/job_scale.cpp
      return false;
  }
  UNREACHABLE();
}

// Appends the indexes to the document.
void append_with_indexes(std::string& out, const model::Record& record) {
  core::json::Writer w;
  core::JsonMembers(w, record.doc.text)
      .add("CreateIndex", record.create_index)
      .add("ModifyIndex", record.modify_index);
  out += w.view();
}

}  // namespace

Result<Answer> list_records(Connection& db, RecordKind kind, const ListOptions& options) {
  TRY(const auto chosen, Chosen::by(options));
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto index, table_index(db, Table::records));
  const auto range = range_of(options.prefix, options);
  TRY(auto rows, db.query(select_sql(kRecordTable) +
                              " WHERE kind = ?1 AND name >= ?2 AND name < ?3 ORDER BY name" + range.order,
                          core::to_word(kind), range.from, range.below));
  Page page(options.per_page);
  for (;;) {
    TRY(const bool more, rows.step());
    if (!more) break;
    TRY(const auto row, read_row(kRecordTable, rows));
    TRY(const auto record, read_record(row));
    TRY(const bool wanted, record_is_chosen(chosen, record));
    if (!wanted) continue;
    if (!page.begin_item(record.name)) break;
    append_with_indexes(page.out(), record);
  }
  return std::move(page).finish(index);
}

Result<Answer> get_record(Connection& db, const model::RecordKey& key) {
  TRY(auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(auto rows, db.query(select_sql(kRecordTable) + " WHERE kind = ?1 AND name = ?2",
                          core::to_word(key.kind), key.name));
  TRY(const bool found, rows.step());
  if (!found) {
    TRY(const auto index, table_index(db, Table::records));
    return missing(index);
  }
  TRY(const auto row, read_row(kRecordTable, rows));
  TRY(const auto record, read_record(row));
  Answer answer{.json = {}, .index = at_least_one(record.modify_index)};
  append_with_indexes(answer.json, record);
  return answer;
}

}  // namespace store::state
