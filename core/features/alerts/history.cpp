// SPDX-License-Identifier: MPL-2.0
// The history of alerts, silences, receivers and outages.
#include <map>

#include "core/features/alerts/outage.h"
#include "core/features/alerts/receiver.h"
#include "core/history/feature_table.h"
#include "core/model/stored_record.h"

namespace core::history {
namespace {

bool is_ledger(const model::Record& record) {
  return record.kind == model::RecordKind::cluster && record.name.starts_with(health::kLedgerRecords);
}

std::map<std::string_view, const health::Alert*> open_alerts(const model::Record* record) {
  std::map<std::string_view, const health::Alert*> out;
  if (const auto* ledger = record != nullptr ? model::contents_of<health::Ledger>(*record) : nullptr)
    for (const auto& alert : ledger->open) out.emplace(alert.id, &alert);
  return out;
}

void say_alerts(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  const auto rule =
      std::string_view((was != nullptr ? was : now)->name).substr(health::kLedgerRecords.size());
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

bool is_silence(const model::Record& record) {
  return model::contents_of<health::Silence>(record) != nullptr;
}

void say_silence(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  const auto& silence = *model::contents_of<health::Silence>(was != nullptr ? *was : *now);
  say_setting("silence " + silence.id + " of " + silence.name, was, now, out);
}

bool is_receiver(const model::Record& record) {
  return model::contents_of<health::Receiver>(record) != nullptr;
}

void say_receiver(const model::Record* was, const model::Record* now, HistoryEntries& out) {
  say_setting("receiver " + model::contents_of<health::Receiver>(was != nullptr ? *was : *now)->name, was,
              now, out);
}

bool is_outage(const model::Record& record) { return model::contents_of<health::Outage>(record) != nullptr; }

void say_outage(const model::Record*, const model::Record* now, HistoryEntries& out) {
  const auto* outage = now != nullptr ? model::contents_of<health::Outage>(*now) : nullptr;
  if (outage == nullptr) return;
  const auto alert = health::alert_of(*outage);
  auto& one = out.emplace_back();
  one.kind = Kind::alert;
  one.turn = Turn::ended;
  one.id = alert.id;
  one.name = alert.name;
  one.what = alert.summary;
}

constexpr RecordHistory kAlertRecords[] = {
    {is_ledger, say_alerts}, {is_silence, say_silence}, {is_receiver, say_receiver}, {is_outage, say_outage}};

}  // namespace

extern const FeatureTable kAlertsTable{kAlertRecords};

}  // namespace core::history
