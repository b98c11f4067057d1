// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/model/member_changes.h"

#include <algorithm>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/url.h"
#include "core/model/stored_record.h"

namespace core::model {
namespace {

Result<JoinTicket> valid_ticket(const MemberState& state, const std::string& digest) {
  const auto stored = state.record(ticket_key(ticket_id(digest)));
  const auto* ticket = stored ? contents_of<JoinTicket>(*stored) : nullptr;
  if (ticket == nullptr || ticket->digest != digest)
    return Error{Errc::denied, "the cluster does not know this ticket, or it was revoked"};
  if (ticket->expires.at <= state.now)
    return Error{Errc::denied, "the ticket expired at " + format_rfc3339(ticket->expires.at)};
  if (ticket->uses_max != 0 && ticket->uses >= ticket->uses_max)
    return Error{Errc::denied, "the ticket has reached its maximum number of uses"};
  return *ticket;
}

// A machine that joined again after the backup was made has an earlier member in the restored state. That
// member is still bound to the node, and would lock the new member out, so it is unbound. If it is another
// machine after all, its next heartbeat binds it again.
void unbind_predecessors(const ClusterMember& member, const MemberState& state, RecordsChanged& change) {
  const auto precedes = [&](const ClusterMember& other) {
    return !other.node.empty() && (other.address == member.address || other.name == member.name);
  };
  for (auto& other : members_named(state, "", precedes)) {
    other.node = {};
    put_member(change, state, other);
  }
}

}  // namespace

Result<RecordsChanged> changes_of(const TicketIssued& event, const MemberState& state) {
  TRY(validate(event.ticket));
  const auto key = ticket_key(event.ticket.id);
  if (state.record(key)) return Error{Errc::rejected, "a ticket with this ID exists already"};
  RecordsChanged change;
  put_unless_changed(change, state, key, event.ticket);
  const auto forgotten = [&](const JoinTicket& other) {
    return other.expires.at + limits::kExpiredTicketsKept < state.now;
  };
  const auto tickets = [&](const auto& visit) {
    state.indexed.each_record_in({RecordKind::cluster, kTicketRecords}, visit);
  };
  for (const auto& other : enrolled_where<JoinTicket>(state, tickets, forgotten))
    change.removed.push_back(ticket_key(other.id));
  return change;
}

Result<RecordsChanged> changes_of(const TicketRevoked& event, const MemberState& state) {
  const auto key = ticket_key(event.ticket);
  if (!state.record(key)) return Error{Errc::not_found, "ticket not found"};
  return RecordsChanged{.only_if = {}, .records = {}, .removed = {key}};
}

Result<RecordsChanged> changes_of(const MemberAdmitted& event, const MemberState& state) {
  TRY(auto ticket, valid_ticket(state, event.digest));
  const auto& asked = event.member;
  TRY(check_member_name(asked.name));
  TRY(validate(asked));
  TRY(const auto address, parse_host_port(asked.address, 0));
  // Public keys are no secret, so a second request for one may come from anybody.
  if (state.record(member_key(asked.id)))
    return Error{Errc::denied, "a machine with this key has already joined the cluster"};
  RecordsChanged change;
  std::set<std::string> taken;
  for (auto& other : members_named(state, asked.name, [](const auto&) { return true; })) {
    // A machine that is set up again replaces its earlier member record.
    other.removed = other.name == asked.name && other.address == asked.address && other.role == ticket.role &&
                    address.host == event.from;
    if (other.removed)
      put_member(change, state, other);
    else
      taken.insert(other.name);
  }
  ClusterMember member{.id = asked.id,
                       .name = asked.name,
                       .role = ticket.role,
                       .address = asked.address,
                       .expires = asked.expires,
                       .node_pool = ticket.node_pool};
  for (int n = 2; taken.contains(member.name); ++n) member.name = asked.name + "-" + std::to_string(n);
  ++ticket.uses;
  put_unless_changed(change, state, ticket_key(ticket.id), ticket);
  put_member(change, state, member);
  return change;
}

Result<RecordsChanged> changes_of(const MemberRenewed& event, const MemberState& state) {
  auto member = event.member;
  ClusterMember known;
  RecordsChanged change;
  if (const auto stored = state.record(member_key(member.id))) {
    TRY(known, decode_record<ClusterMember>(*stored));
    if (known.removed) return kMemberWasRemoved;
    if (member.name != known.name && !is_free_name(member.name, state)) member.name = known.name;
    // The request may come from a clone of the machine, so keep the address while the node is alive there. A
    // client that has really moved registers first, and then renews again.
    const auto node = known.role == MemberRole::client ? state.node(known.node) : nullptr;
    if (node && !node->away() && node->http_addr == known.address && member.address != known.address) {
      member.name = known.name;
      member.address = known.address;
    }
  } else {
    TRY(check_member_name(member.name));
    unbind_predecessors(member, state, change);
  }
  member.removed = false;
  member.node = known.node;
  member.node_pool = known.node_pool;
  TRY(validate(member));
  put_member(change, state, member);
  return change;
}

Result<RecordsChanged> changes_of(const MemberRevoked& event, const MemberState& state) {
  const auto stored = state.record(member_key(event.member));
  if (!stored) return Error{Errc::not_found, "member not found"};
  TRY(auto member, decode_record<ClusterMember>(*stored));
  member.removed = true;
  RecordsChanged change;
  put_member(change, state, member);
  return change;
}

}  // namespace core::model
