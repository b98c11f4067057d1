// SPDX-License-Identifier: MPL-2.0
// Join tickets and members. core/features/machines/model/member_changes.h decides what each event changes.
#include "core/features/machines/model/member_changes.h"
#include "store/state/apply/apply.h"

namespace store::state {
namespace {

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

}  // namespace store::state
