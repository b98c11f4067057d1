// SPDX-License-Identifier: MPL-2.0
#include "core/history/records.h"

#include "core/history/feature_table.h"
#include "core/history/procedures.h"
#include "core/model/access/acl.h"
#include "core/model/stored_record.h"
#include "core/procedures/adapters.h"

namespace core::history {
namespace {

using model::RecordKind;

// Such as "ACL policy deploy". Empty if the record is not a setting.
std::string setting_name(const model::Record& record) {
  switch (record.kind) {
    case RecordKind::name_space:
      return "namespace " + record.name;
    case RecordKind::node_pool:
      return "node pool " + record.name;
    case RecordKind::acl_policy:
      return "ACL policy " + record.name;
    case RecordKind::acl_role: {
      const auto* role = model::contents_of<model::AclRole>(record);
      return "ACL role " + (role != nullptr ? role->name : record.name);
    }
    case RecordKind::acl_auth_method:
      return "auth method " + record.name;
    case RecordKind::acl_binding_rule:
      return "binding rule " + record.name;
    case RecordKind::autopilot:
      return "autopilot configuration";
    case RecordKind::scheduler_config:
      return "scheduler configuration";
    default:
      return "";
  }
}

const RecordHistory* history_by_feature(const model::Record& record) {
  return find_row(&Feature::history, &FeatureTable::records,
                  [&](const RecordHistory& row) { return row.applies(record); });
}

}  // namespace

bool has_history(const model::Record& record) {
  return record.kind == RecordKind::acl_token || record.kind == RecordKind::host_volume ||
         procedures::may_have_procedures(record) || history_by_feature(record) != nullptr ||
         !setting_name(record).empty();
}

void say_changed(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  if (was == nullptr && now == nullptr) return;
  const auto& record = was != nullptr ? *was : *now;
  if (record.kind == RecordKind::host_volume) return say_volume(was, now, out);
  if (procedures::may_have_procedures(record)) return say_procedures(was, now, out);
  if (const auto* row = history_by_feature(record)) return row->say_changed(was, now, out);
  if (record.kind != RecordKind::acl_token) return say_setting(setting_name(record), was, now, out);
  say_setting(record.name, was, now, out);
  out.back().kind = Kind::token;
  if (const auto* token = model::contents_of<model::AclToken>(record)) out.back().name = token->name;
}

void say_setting(std::string name, const model::Record* was, const model::Record* now, HistoryEntries& out) {
  auto& one = out.emplace_back();
  one.turn = was == nullptr ? Turn::begun : now == nullptr ? Turn::ended : Turn::detail;
  one.what = was == nullptr ? "created" : now == nullptr ? "deleted" : "changed";
  one.kind = Kind::setting;
  one.id = std::move(name);
}

}  // namespace core::history
