// SPDX-License-Identifier: MPL-2.0
// What the events about tickets and members do to the records. The leader calls these functions to refuse a
// command early, and the state machine calls them to apply the event. Below kLevel4 their result is the
// event: its conditions then keep two writers from overruling each other.
//
// The texts of refusals are stored in the replicated state; do not reword them.
#pragma once

#include <functional>

#include "core/model/log/event.h"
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

Result<RecordsChanged> changes_of(const TicketIssued& event, const MemberState& state);
// Errc::not_found.
Result<RecordsChanged> changes_of(const TicketRevoked& event, const MemberState& state);
// Errc::denied says what is wrong with the ticket.
Result<RecordsChanged> changes_of(const MemberAdmitted& event, const MemberState& state);
// Errc::denied if the member was removed.
Result<RecordsChanged> changes_of(const MemberRenewed& event, const MemberState& state);
// Errc::not_found.
Result<RecordsChanged> changes_of(const MemberRevoked& event, const MemberState& state);

// The holder of this certificate speaks for the node, whose secret it has shown. Binds the two, so that at
// most one member names a node. Changes nothing if they are bound and have one name. Errc::rejected if the
// certificate has another node, the node has another valid certificate, or the pool is not the ticket's.
Result<RecordsChanged> binding(const CertifiedMember& sender, const Node& node, const MemberState& state);

}  // namespace core::model
