// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/model/member_changes.h"

#include <algorithm>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/url.h"
#include "core/model/stored_record.h"

namespace core::model {
namespace {

const Error kMemberWasRemoved{Errc::denied, "this machine was removed from the cluster"};

// The readable records for which `wanted` holds, by id. `search` visits the candidates in `state.indexed`.
template <class T, class Search, class Wanted>
std::vector<T> enrolled_where(const MemberState& state, Search search, Wanted wanted) {
  std::set<std::string> names;
  const auto wanted_in = [&](const Record& record) {
    const auto* contents = contents_of<T>(record);
    return contents != nullptr && wanted(*contents) ? contents : nullptr;
  };
  const auto consider = [&](const Record& record) {
    if (wanted_in(record) != nullptr) names.insert(record.name);
  };
  search([&](const RecordPtr& record) { consider(*record); });
  state.each_changed(consider);
  std::vector<T> out;
  for (const auto& name : names)
    if (const auto record = state.record({RecordKind::cluster, name}))
      if (const auto* contents = wanted_in(*record)) out.push_back(*contents);
  std::ranges::sort(out, {}, &T::id);
  return out;
}

// Of the members that are not removed, and whose name begins so.
template <class Wanted>
std::vector<ClusterMember> members_named(const MemberState& state, std::string_view prefix, Wanted wanted) {
  return enrolled_where<ClusterMember>(
      state, [&](const auto& visit) { state.indexed.each_member_named(prefix, visit); },
      [&](const ClusterMember& one) { return !one.removed && one.name.starts_with(prefix) && wanted(one); });
}

std::vector<ClusterMember> members_bound_to(const MemberState& state, const NodeId& node) {
  return enrolled_where<ClusterMember>(
      state, [&](const auto& visit) { state.indexed.each_member_of(node, visit); },
      [&](const ClusterMember& one) { return one.node == node; });
}

// Replaces the record only if it is still as the state has it.
template <class T>
void put_unless_changed(RecordsChanged& change, const MemberState& state, const RecordKey& key,
                        const T& value) {
  const auto stored = state.record(key);
  change.only_if.push_back({key, stored ? stored->modify_index : Index{}});
  change.records.push_back(
      {.kind = key.kind, .name = key.name, .doc = {to_json(value)}, .create_index = {}, .modify_index = {}});
}

void put_member(RecordsChanged& change, const MemberState& state, const ClusterMember& member) {
  put_unless_changed(change, state, member_key(member.id), member);
}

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

// Commands find members by name, so a machine cannot take the name of another.
bool is_free_name(const std::string& name, const MemberState& state) {
  return check_member_name(name).ok() &&
         members_named(state, name, [&](const auto& other) { return other.name == name; }).empty();
}

// A clone may advertise the address of the original, but it finds another one on its interface.
bool at_same_address(const Node& a, const Node& b) {
  constexpr std::string_view kFoundAddress = "unique.network.ip-address";
  return a.http_addr == b.http_addr && a.attributes.find(kFoundAddress) == b.attributes.find(kFoundAddress);
}

// A machine whose data directory was wiped comes back as a new node, once its old one is down. A copy of the
// certificate at another address does not: it would lock out the original during a reboot.
Status check_own_node(const ClusterMember& member, const Node& node, const MemberState& state) {
  const auto own = member.node.empty() || member.node == node.id ? nullptr : state.node(member.node);
  if (!own || (own->away() && at_same_address(*own, node))) return ok_status();
  return Error{Errc::rejected,
               "the certificate of member " + quoted(member.name) + " belongs to node " + own->id.text +
                   ": " +
                   (at_same_address(*own, node)
                        ? "this machine can register a new node once that one is down"
                        : "this machine needs a ticket of its own; run `nomad cluster leave`, then join")};
}

// A machine that joined again after the backup has an earlier member in the restored state, which would keep
// its node from it. If that member is another machine after all, its next heartbeat binds it again.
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

MemberState member_state(const StateView& view, WallTime now) {
  return {.record = [&view](const RecordKey& key) { return view.record(key); },
          .indexed = view,
          .each_changed = [](const auto&) {},
          .node = [&view](const NodeId& id) { return view.node(id); },
          .now = now};
}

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
    // The request may be a clone's. A client that has really moved registers first, and then asks again.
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

Result<RecordsChanged> binding(const CertifiedMember& sender, const Node& node, const MemberState& state) {
  const auto stored = sender.id.empty() ? nullptr : state.record(member_key(sender.id));
  ClusterMember member{
      .id = sender.id, .name = sender.id, .role = sender.role, .address = node.http_addr, .expires = {}};
  if (stored) {
    TRY(member, decode_record<ClusterMember>(*stored));
  }
  if (member.removed) return kMemberWasRemoved;
  if (!member.node_pool.empty() && member.node_pool != node.node_pool)
    return Error{Errc::rejected, "the ticket of member " + quoted(member.name) + " is for the node pool " +
                                     quoted(member.node_pool) + ", but client.node_pool is " +
                                     quoted(node.node_pool)};
  TRY(check_own_node(member, node, state));
  RecordsChanged change;
  const bool bound = member.node == node.id;
  if (!bound) {
    // A certificate that the state does not know is newer than a restored backup. A server can sign any.
    const bool prevails = !sender.id.empty() && (!stored || member.role == MemberRole::server);
    for (auto& other : members_bound_to(state, node.id)) {
      if (!other.removed && !other.expired(state.now) && !prevails)
        return Error{Errc::rejected, "node " + node.id.text + " belongs to the certificate of member " +
                                         quoted(other.name) +
                                         ": remove that member first, or give this machine a new data_dir"};
      other.node = {};
      if (!sender.id.empty()) put_member(change, state, other);
    }
  }
  if (sender.id.empty()) return change;
  const bool renamed = member.name != node.name && is_free_name(node.name, state);
  if (renamed) member.name = node.name;
  member.node = node.id;
  if (renamed || !bound) put_member(change, state, member);
  return change;
}

}  // namespace core::model
