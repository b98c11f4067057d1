// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/members.h"

#include <algorithm>
#include <chrono>

#include "core/features/machines/model/member_changes.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/commands/record_commands.h"

namespace core::server {
namespace {

bool has_member_events(const model::StateView& view) { return model::cluster_level(view) >= kLevel4; }

template <class Typed>
Result<model::Event> at_level(Typed event, const model::StateView& view, WallTime now) {
  TRY(auto change, model::changes_of(event, model::member_state(view, now)));
  return has_member_events(view) ? model::Event(std::move(event)) : model::Event(std::move(change));
}

}  // namespace

Result<model::Event> revocation(const model::StateView& view, const std::string& member, WallTime now) {
  return at_level(model::MemberRevoked{member}, view, now);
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

Status check_ticket_record(const model::Record& record) {
  return check_named_by_id<model::JoinTicket>(record, model::kTicketRecords,
                                              [](const auto& ticket) { return model::validate(ticket); });
}

Status check_member_record(const model::Record& record) {
  return check_named_by_id<model::ClusterMember>(record, model::kMemberRecords,
                                                 [](const auto& member) { return model::validate(member); });
}

}  // namespace core::server
