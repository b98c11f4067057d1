// SPDX-License-Identifier: MPL-2.0
// Binds the certificates of members to nodes. core/model/log/member_binding.h decides.
#include "core/model/log/member_binding.h"
#include "store/state/apply/apply.h"

namespace store::state {

model::MemberState member_state_of(const Draft& draft) {
  return {.record = [&draft](const model::RecordKey& key) { return draft.record(key); },
          .indexed = draft.base(),
          .each_changed =
              [&draft](const auto& visit) { draft.each_changed_record(model::RecordKind::cluster, visit); },
          .node = [&draft](const core::NodeId& id) { return draft.node(id); },
          .now = draft.time()};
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
