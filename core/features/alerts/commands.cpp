// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/commands.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/server/cluster/backups.h"
#include "core/server/commands/record_commands.h"

namespace core::server {
namespace {

model::RecordKey alert_key(std::string_view prefix, const std::string& name) {
  return {model::RecordKind::cluster, std::string(prefix) + name};
}

Status check_silence(const health::Silence& silence) {
  if (silence.id.empty() || !silence.until.at.set()) return invalid("a silence needs an ID and an end");
  if (!silence.kind.empty() && !from_word<health::AlertKind>(silence.kind))
    return invalid("Kind must be job, node, server, backup or certificate, not " + quoted(silence.kind));
  if (silence.name.empty() || std::max({silence.name.size(), silence.ns.size(), silence.comment.size()}) >
                                  limits::kSilenceTextBytesMax)
    return invalid("Name must not be empty, and no field may be longer than " +
                   std::to_string(limits::kSilenceTextBytesMax) + " bytes");
  return ok_status();
}

// Receivers recognize a repeated message, and the end of an alert, by these ids.
Status check_ledger(const health::Ledger& ledger) {
  const auto lacks_id = [](const auto& one) { return one.id.empty(); };
  if (std::ranges::any_of(ledger.open, lacks_id) || std::ranges::any_of(ledger.outbox, lacks_id))
    return invalid("each alert and each message of a ledger needs an ID");
  return ok_status();
}

}  // namespace

Result<model::Event> decide(const AddSilence& command, const model::StateView&, WallTime) {
  TRY(check_silence(command.silence));
  const auto key = alert_key(health::kSilenceRecords, command.silence.id);
  return model::Event(model::RecordsChanged{
      .only_if = {{key, {}}}, .records = {cluster_record(key, to_json(command.silence))}, .removed = {}});
}

Result<model::Event> decide(const RemoveSilence& command, const model::StateView& view, WallTime) {
  const auto key = alert_key(health::kSilenceRecords, command.silence);
  if (!view.record(key)) return Error{Errc::not_found, "silence not found"};
  return model::Event(model::RecordsChanged{.only_if = {}, .records = {}, .removed = {key}});
}

Result<model::Event> decide(const StoreLedger& command, const model::StateView&, WallTime) {
  TRY(check_ledger(command.ledger));
  const auto key = alert_key(health::kLedgerRecords, command.rule);
  return model::Event(model::RecordsChanged{.only_if = {{key, command.only_if}},
                                            .records = {cluster_record(key, to_compact_json(command.ledger))},
                                            .removed = {}});
}

Status check_silence_record(const model::Record& record) {
  return check_named_by_id<health::Silence>(record, health::kSilenceRecords, check_silence);
}

Status check_ledger_record(const model::Record& record) {
  TRY(const auto ledger, from_json<health::Ledger>(record.doc.text, {.bytes = record.doc.text.size()}));
  return check_ledger(ledger);
}

}  // namespace core::server
