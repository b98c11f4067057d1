// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/members.h"

#include <algorithm>
#include <chrono>

#include "core/features/machines/model/member_changes.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/backups.h"

namespace core::server {
namespace {

bool has_member_events(const model::StateView& view) { return model::cluster_level(view) >= kLevel4; }

Status check_stores_members(const model::StateView& view) {
  if (model::cluster_level(view) >= kLevel3) return ok_status();
  return Error{Errc::rejected, "tickets, members, backups and alerts need release " + release_of(kLevel3) +
                                   " on all servers"};
}

template <class Typed>
Result<model::Event> at_level(Typed event, const model::StateView& view, WallTime now) {
  TRY(auto change, model::changes_of(event, model::member_state(view, now)));
  return has_member_events(view) ? model::Event(std::move(event)) : model::Event(std::move(change));
}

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

Result<model::Event> decide(const IssueTicket& command, const model::StateView& view, WallTime now) {
  if (!command.ticket.node_pool.empty() && !has_member_events(view))
    return Error{Errc::rejected, "a ticket with a node pool needs release " + release_of(kLevel4) +
                                     " on all servers: an earlier one would not enforce the pool"};
  return at_level(model::TicketIssued{command.ticket}, view, now);
}
Result<model::Event> decide(const RevokeTicket& command, const model::StateView& view, WallTime now) {
  return at_level(model::TicketRevoked{command.ticket}, view, now);
}
Result<model::Event> decide(const AdmitMember& command, const model::StateView& view, WallTime now) {
  return at_level(model::MemberAdmitted{command.digest, command.member, command.from}, view, now);
}
Result<model::Event> decide(const RenewMember& command, const model::StateView& view, WallTime now) {
  return at_level(model::MemberRenewed{command.member}, view, now);
}
Result<model::Event> decide(const RevokeMember& command, const model::StateView& view, WallTime now) {
  return revocation(view, command.member, now);
}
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

template <class Typed>
Result<Prepared> prepare_decided(const Typed& command, const Setting& s) {
  TRY(check_stores_members(s.view));
  TRY(auto event, decide(command, s.view, s.now));
  return Prepared(Write{std::move(event), Answer{}});
}

template <class T, class Check>
Status check_named_by_id(const model::Record& record, std::string_view prefix, Check check) {
  TRY(const auto value, from_json<T>(record.doc.text));
  if (record.name != std::string(prefix) + value.id) return invalid("it has the ID " + quoted(value.id));
  return check(value);
}

}  // namespace

Result<Prepared> prepare(const IssueTicket& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const RevokeTicket& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const AdmitMember& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const RenewMember& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const RevokeMember& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const AddSilence& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const RemoveSilence& command, Setting& s) { return prepare_decided(command, s); }
Result<Prepared> prepare(const StoreLedger& command, Setting& s) { return prepare_decided(command, s); }

bool submits_again(const Status& status, int tries) {
  constexpr int kEnrollmentConflictsMax = 50;
  return !status.ok() && status.error().code == Errc::conflict && tries < kEnrollmentConflictsMax;
}

Result<Command> for_cluster_level(Command command, const model::StateView& view, WallTime now) {
  auto decided = command.visit([&](const auto& one) -> std::optional<Result<model::Event>> {
    if constexpr (requires { decide(one, view, now); }) return decide(one, view, now);
    return std::nullopt;
  });
  if (!decided) return command;
  if (!decided->ok()) return decided->error();
  if (has_member_events(view)) return command;
  return Command(ChangeRecords{*(*decided)->get_if<model::RecordsChanged>()});
}

Result<model::Event> revocation(const model::StateView& view, const std::string& member, WallTime now) {
  return at_level(model::MemberRevoked{member}, view, now);
}

Status check_member_record(const model::Record& record) {
  const auto valid = [](const auto& value) { return model::validate(value); };
  const auto checked = [&]() -> Status {
    if (record.name.starts_with(model::kTicketRecords))
      return check_named_by_id<model::JoinTicket>(record, model::kTicketRecords, valid);
    if (record.name.starts_with(model::kMemberRecords))
      return check_named_by_id<model::ClusterMember>(record, model::kMemberRecords, valid);
    if (record.name.starts_with(health::kSilenceRecords))
      return check_named_by_id<health::Silence>(record, health::kSilenceRecords, check_silence);
    if (!record.name.starts_with(health::kLedgerRecords))
      return Error{Errc::denied, "it is not a ticket, member, silence or ledger"};
    TRY(const auto ledger, from_json<health::Ledger>(record.doc.text, {.bytes = record.doc.text.size()}));
    return check_ledger(ledger);
  }();
  return checked.ok() ? checked : within("cannot store the record " + quoted(record.name), checked.error());
}

}  // namespace core::server
