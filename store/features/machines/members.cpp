// SPDX-License-Identifier: MPL-2.0
// Join tickets and members. core/features/machines/model/member_changes.h decides what each event changes.
#include "core/features/machines/model/member_changes.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

model::MemberState member_state_of(const Draft& draft) {
  return {.record = [&draft](const model::RecordKey& key) { return draft.record(key); },
          .indexed = draft.base(),
          .each_changed =
              [&draft](const auto& visit) { draft.each_changed_record(model::RecordKind::cluster, visit); },
          .node = [&draft](const core::NodeId& id) { return draft.node(id); },
          .now = draft.time()};
}

template <class Event>
Status apply_changes_of(const Event& event, Draft& draft, Applied& applied) {
  TRY(auto change, model::changes_of(event, member_state_of(draft)));
  return apply(std::move(change), draft, applied);
}

}  // namespace

Status apply(const model::TicketIssued& event, Draft& draft, Applied& applied) {
  return apply_changes_of(event, draft, applied);
}

Status apply(const model::TicketRevoked& event, Draft& draft, Applied& applied) {
  return apply_changes_of(event, draft, applied);
}

Status apply(const model::MemberAdmitted& event, Draft& draft, Applied& applied) {
  return apply_changes_of(event, draft, applied);
}

Status apply(const model::MemberRenewed& event, Draft& draft, Applied& applied) {
  return apply_changes_of(event, draft, applied);
}

Status apply(const model::MemberRevoked& event, Draft& draft, Applied& applied) {
  return apply_changes_of(event, draft, applied);
}

Status apply(const model::MemberBound& event, Draft& draft, Applied& applied) {
  const auto node = draft.node(event.node);
  if (!node) return core::Error{core::Errc::not_found, "node not found"};
  return bind_member(event.member, *node, draft, applied);
}

Status bind_member(const model::CertifiedMember& member, const model::Node& node, Draft& draft,
                   Applied& applied) {
  TRY(auto change, model::binding(member, node, member_state_of(draft)));
  return apply(std::move(change), draft, applied);
}

}  // namespace store::state
