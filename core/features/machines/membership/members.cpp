// SPDX-License-Identifier: MPL-2.0
// Decides the commands of member_commands.h.
#include "core/features/machines/membership/member_commands.h"

#include "core/features/machines/model/member_changes.h"

namespace core::server {
namespace {

template <class Typed>
Result<model::Event> checked_member_event(Typed event, const model::StateView& view, WallTime now) {
  TRY(model::changes_of(event, model::member_state(view, now)));
  return model::Event(std::move(event));
}

}  // namespace

Result<model::Event> decide(const IssueTicket& command, const model::StateView& view, WallTime now) {
  return checked_member_event(model::TicketIssued{command.ticket}, view, now);
}

Result<model::Event> decide(const RevokeTicket& command, const model::StateView& view, WallTime now) {
  return checked_member_event(model::TicketRevoked{command.ticket}, view, now);
}

Result<model::Event> decide(const AdmitMember& command, const model::StateView& view, WallTime now) {
  return checked_member_event(model::MemberAdmitted{command.digest, command.member, command.from}, view, now);
}

Result<model::Event> decide(const RenewMember& command, const model::StateView& view, WallTime now) {
  return checked_member_event(model::MemberRenewed{command.member}, view, now);
}

Result<model::Event> decide(const RevokeMember& command, const model::StateView& view, WallTime now) {
  return checked_member_event(model::MemberRevoked{command.member}, view, now);
}

}  // namespace core::server
