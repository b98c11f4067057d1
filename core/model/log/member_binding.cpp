// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/member_binding.h"

namespace core::model {
namespace {

std::vector<ClusterMember> members_bound_to(const MemberState& state, const NodeId& node) {
  return enrolled_where<ClusterMember>(
      state, [&](const auto& visit) { state.indexed.each_member_of(node, visit); },
      [&](const ClusterMember& one) { return one.node == node; });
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

}  // namespace

MemberState member_state(const StateView& view, WallTime now) {
  return {.record = [&view](const RecordKey& key) { return view.record(key); },
          .indexed = view,
          .each_changed = [](const auto&) {},
          .node = [&view](const NodeId& id) { return view.node(id); },
          .now = now};
}

void put_member(RecordsChanged& change, const MemberState& state, const ClusterMember& member) {
  put_unless_changed(change, state, member_key(member.id), member);
}

bool is_free_name(const std::string& name, const MemberState& state) {
  return check_member_name(name).ok() &&
         members_named(state, name, [&](const auto& other) { return other.name == name; }).empty();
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
