// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/members.h"

#include <algorithm>
#include <chrono>

#include "core/features/machines/model/member_changes.h"
#include "core/model/node/instance.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/backups.h"

namespace core::server {
namespace {

// A duplicate tries again and again. It must not push everything else out of the node's events.
constexpr Duration kDuplicateReportedEvery = std::chrono::hours(1);

// The address of the last duplicate of the node that was reported in this time.
std::optional<std::string> duplicate_within(const model::Node& node, Duration time, WallTime now) {
  std::optional<std::string> address;
  for (const auto& event : node.events)
    if (const auto found = event->details.find(model::kDuplicateDetail);
        found != event->details.end() && now - event->timestamp.at < time)
      address = found->second;
  return address;
}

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

Result<Prepared> prepare(const ReportDuplicate& command, Setting& s) {
  const auto node = s.view.node(command.node);
  if (!node) return Error{Errc::not_found, "node not found"};
  const bool reported = duplicate_within(*node, kDuplicateReportedEvery, s.now).has_value();
  if (reported || !has_member_events(s.view)) return Prepared(Answer{});
  return Prepared(Write{model::DuplicateRefused{command.node, command.address}, Answer{}});
}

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

bool must_ask_holder(const RegisterNode& command, const model::StateView& view) {
  const auto stored = view.node(command.node.id);
  return stored && !command.was_duplicate && model::contests(command.node, *stored) &&
         model::check_secret(*stored, command.node.secret_id).ok();
}

Result<std::optional<model::CertifiedMember>> check_registration(RegisterNode& command,
                                                                 const model::Node* stored,
                                                                 const Setting& s) {
  const auto& seen = command.witnessed;
  auto& node = command.node;
  // A known duplicate has an outdated copy of the node's data. It must not take over when the original
  // reboots.
  if (stored != nullptr && command.was_duplicate)
    TRY(model::check_instance(*stored, model::instance_of(node)));
  if (stored != nullptr && model::contests(node, *stored)) {
    if (seen.holder == Holder::answers) return model::duplicate_of(*stored);
    TRY(model::check_holder_settled(node, *stored, s.now));
    // The server was behind the leader. One of an earlier release never asks.
    if (seen.holder == Holder::unasked && has_member_events(s.view))
      return Error{Errc::conflict, "another agent may be running as node " + node.id.text};
  }
  if (!has_member_events(s.view)) return std::optional<model::CertifiedMember>();
  if (const auto record = s.view.record(model::member_key(seen.member.id)))
    if (const auto* member = model::contents_of<model::ClusterMember>(*record))
      if (!member->node_pool.empty() && node.node_pool == model::kDefaultPool)
        node.node_pool = member->node_pool;
  TRY(model::binding(seen.member, node, model::member_state(s.view, s.now)));
  return std::optional(seen.member);
}

Result<std::optional<model::MemberBound>> check_heartbeat(const UpdateNodeStatus& command,
                                                          const model::Node& node, const Setting& s) {
  using Bind = std::optional<model::MemberBound>;
  TRY(model::check_instance(node, command.instance));
  if (!has_member_events(s.view)) return Bind();
  const auto& sender = command.witnessed.member;
  if (const auto record = sender.id.empty() ? nullptr : s.view.record(model::member_key(sender.id)))
    if (const auto* member = model::contents_of<model::ClusterMember>(*record))
      if (member->node == node.id && !member->removed) return Bind();
  TRY(const auto change, model::binding(sender, node, model::member_state(s.view, s.now)));
  return change.records.empty() ? Bind() : Bind({sender, node.id});
}

std::vector<std::string> recent_duplicates(const model::StateView& view, WallTime now) {
  std::vector<std::string> out;
  view.each_node([&](const model::NodePtr& node) {
    if (const auto address = duplicate_within(*node, kDuplicateReportedEvery + std::chrono::minutes(1), now))
      out.push_back("refused a duplicate of node " + node->name + " at " + *address);
  });
  return out;
}

}  // namespace core::server
