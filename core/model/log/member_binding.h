// SPDX-License-Identifier: MPL-2.0
// Binds a member's certificate to one node. The leader calls binding() to refuse a command early, and the
// state machine calls it to apply the event.
//
// The texts of refusals are stored in the replicated state; do not reword them.
#pragma once

#include <algorithm>
#include <functional>
#include <set>

#include "core/model/log/event.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {

// The parts of a state that the functions read.
struct MemberState {
  std::function<RecordPtr(const RecordKey&)> record;
  // For searches: the state differs from `indexed` at most in the records that `each_changed` visits.
  const StateView& indexed;
  std::function<void(const std::function<void(const Record&)>&)> each_changed;
  std::function<NodePtr(const NodeId&)> node;
  WallTime now;
};
// `view` must outlive the result.
MemberState member_state(const StateView& view, WallTime now);

// The holder of this certificate speaks for the node, whose secret it has shown. Binds the two, so that at
// most one member names a node. Changes nothing if they are bound and have one name. Errc::rejected if the
// certificate has another node, the node has another valid certificate, or the pool is not the ticket's.
Result<RecordsChanged> binding(const CertifiedMember& sender, const Node& node, const MemberState& state);

// ---- for all events that change members ----

inline const Error kMemberWasRemoved{Errc::denied, "this machine was removed from the cluster"};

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

// Replaces the record only if it is still as the state has it.
template <class T>
void put_unless_changed(RecordsChanged& change, const MemberState& state, const RecordKey& key,
                        const T& value) {
  const auto stored = state.record(key);
  change.only_if.push_back({key, stored ? stored->modify_index : Index{}});
  change.records.push_back(
      {.kind = key.kind, .name = key.name, .doc = {to_json(value)}, .create_index = {}, .modify_index = {}});
}
void put_member(RecordsChanged& change, const MemberState& state, const ClusterMember& member);
// Commands find members by name, so a machine cannot take the name of another.
bool is_free_name(const std::string& name, const MemberState& state);

}  // namespace core::model
