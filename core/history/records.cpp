// SPDX-License-Identifier: MPL-2.0
#include "core/history/records.h"

#include <map>

#include "core/features/alerts/alerts.h"
#include "core/history/procedures.h"
#include "core/model/access/acl.h"
#include "core/model/stored_record.h"
#include "core/procedures/adapters.h"

namespace core::history {
namespace {

using model::RecordKind;

bool is_ledger(const model::Record& record) {
  return record.kind == RecordKind::cluster && record.name.starts_with(health::kLedgerRecords);
}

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
      break;
  }
  const auto* silence = model::contents_of<health::Silence>(record);
  return silence != nullptr ? "silence " + silence->id + " of " + silence->name : "";
}

std::map<std::string_view, const health::Alert*> open_alerts(const model::Record* record) {
  std::map<std::string_view, const health::Alert*> out;
  if (const auto* ledger = record != nullptr ? model::contents_of<health::Ledger>(*record) : nullptr)
    for (const auto& alert : ledger->open) out.emplace(alert.id, &alert);
  return out;
}

void say_alerts(std::string_view rule, const model::Record* was, const model::Record* now,
                HistoryEntries& out) {
  const auto say = [&](const health::Alert& alert, Turn turn, std::string_view what) {
    auto& one = out.emplace_back();
    one.kind = Kind::alert;
    one.turn = turn;
    one.id = alert.id;
    one.name = rule;
    one.ns = alert.ns;
    one.what = std::string(what) + ": " + alert.summary;
  };
  const auto before = open_alerts(was), after = open_alerts(now);
  for (const auto& [id, alert] : before)
    if (!after.contains(id)) say(*alert, Turn::ended, now != nullptr ? "resolved" : "no longer watched");
  for (const auto& [id, alert] : after) {
    const auto old = before.find(id);
    if (old == before.end())
      say(*alert, Turn::begun, "firing");
    else if (health::is_worse(*alert, *old->second))
      say(*alert, Turn::failed, "worse");
  }
}

}  // namespace

bool has_history(const model::Record& record) {
  return record.kind == RecordKind::acl_token || record.kind == RecordKind::host_volume ||
         procedures::may_have_procedures(record) || is_ledger(record) || !setting_name(record).empty();
}

void say_changed(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  if (was == nullptr && now == nullptr) return;
  const auto& record = was != nullptr ? *was : *now;
  if (record.kind == RecordKind::host_volume) return say_volume(was, now, out);
  if (procedures::may_have_procedures(record)) return say_procedures(was, now, out);
  if (is_ledger(record))
    return say_alerts(std::string_view(record.name).substr(health::kLedgerRecords.size()), was, now, out);
  auto& one = out.emplace_back();
  one.turn = was == nullptr ? Turn::begun : now == nullptr ? Turn::ended : Turn::detail;
  one.what = was == nullptr ? "created" : now == nullptr ? "deleted" : "changed";
  one.kind = record.kind == RecordKind::acl_token ? Kind::token : Kind::setting;
  one.id = one.kind == Kind::token ? record.name : setting_name(record);
  if (const auto* token = model::contents_of<model::AclToken>(record)) one.name = token->name;
}

}  // namespace core::history
