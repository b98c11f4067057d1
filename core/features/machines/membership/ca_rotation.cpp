// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/ca_rotation.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/features/machines/membership/enrollment.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

using model::CaPhase;

// How often an agent polls its standing. All agents together poll at most 50 times a second, or 200 times
// during a rotation.
Duration standing_interval(const model::StateView& view, bool rotating) {
  const auto nodes = static_cast<std::int64_t>(view.node_count());
  return rotating ? std::max<Duration>(500ms, nodes * 5ms) : std::max<Duration>(5s, nodes * 20ms);
}

// How long a forced phase waits. Every working machine has polled twice by then.
Duration forced_patience(const model::StateView& view) { return 2 * standing_interval(view, false) + 5s; }

bool has_completed(const model::StateView& view, std::string_view member, std::uint64_t step) {
  const auto* progress = view.get<model::CaProgress>(member);
  return progress != nullptr && progress->step == step;
}

CaPhase phase_after(CaPhase phase) {
  return phase == CaPhase::trust    ? CaPhase::issue
         : phase == CaPhase::issue  ? CaPhase::retire
         : phase == CaPhase::retire ? CaPhase::seal
                                    : CaPhase::done;
}

}  // namespace

model::CaRotation ca_rotation_of(const model::StateView& view) {
  const auto record = view.record(model::kCaRotationRecord);
  const auto* rotation = record ? model::contents_of<model::CaRotation>(*record) : nullptr;
  return rotation != nullptr ? *rotation : model::CaRotation{};
}

bool rotates_from(const model::CaRotation& rotation, std::string_view present) {
  if (!under_way(rotation.phase)) return false;
  return present == rotation.old_authority ||
         (present == rotation.new_authority && rotation.phase != CaPhase::trust);
}

Standing standing_of(const model::StateView& view, std::string_view member, bool leads) {
  Standing out;
  const auto record = view.record(member_key(member));
  if (const auto* listed = record ? model::contents_of<ClusterMember>(*record) : nullptr) {
    out.listed = true;
    out.removed = listed->removed;
    out.address = listed->address;
    out.expires = listed->expires;
  }
  auto rotation = ca_rotation_of(view);
  out.phase = rotation.phase;
  out.step = rotation.step;
  out.old_authority = std::move(rotation.old_authority);
  out.new_authority = std::move(rotation.new_authority);
  out.awaited = under_way(out.phase) && out.listed && !out.removed && (out.phase != CaPhase::seal || leads) &&
                !has_completed(view, member, out.step);
  out.ask_again = standing_interval(view, under_way(out.phase));
  return out;
}

bool answers_locally(const AskStanding& ask, const Standing& local) {
  return ask.completed == 0 && local.digest() == ask.known;
}

Status check_key_recipient(const model::StateView& view, std::string_view member) {
  const auto record = view.record(member_key(member));
  const auto* listed = record ? model::contents_of<ClusterMember>(*record) : nullptr;
  if (listed != nullptr && listed->role == MemberRole::server && !listed->removed) return ok_status();
  return Error{Errc::denied, "only a listed server gets the CA's key"};
}

Result<bool> needs_new_authority(const model::StateView& view, const RotationRequest& request) {
  if (!request.signs || !request.renews)
    return invalid("this server cannot replace the CA: that needs tls.ca_key_file and tls.auto_renew");
  if (rotates_from(ca_rotation_of(view), request.present)) return false;
  if (request.other_region.empty()) return true;
  return invalid("the CA cannot be replaced while the cluster is federated with region " +
                 core::quoted(request.other_region) + ", which would be cut off");
}

model::CaRotationChanged changing_rotation(const model::StateView& view, model::CaRotation rotation) {
  const auto stored = view.record(model::kCaRotationRecord);
  return {
      .rotation = std::move(rotation), .replaces = stored ? stored->modify_index : Index{}, .removed = {}};
}

model::CaRotationChanged entering_phase(const model::StateView& view, model::CaRotation rotation,
                                        CaPhase phase) {
  rotation.phase = phase;
  rotation.forced = false;
  ++rotation.step;
  auto event = changing_rotation(view, std::move(rotation));
  // Revoke all join tickets. At `issue`, because a ticket has the fingerprint of the signing CA. At `seal`,
  // because until then a holder of the old CA's key may have seen or issued a ticket.
  if (phase == CaPhase::issue || phase == CaPhase::seal)
    for (const auto& ticket : tickets_of(view)) event.removed.push_back(ticket_key(ticket.id));
  if (!under_way(phase))
    view.each_record_in(model::CaProgress::kPlace,
                        [&](const model::RecordPtr& record) { event.removed.push_back(key(*record)); });
  return event;
}

CaRotationStatus ca_rotation_status(const model::StateView& view) {
  CaRotationStatus out{ca_rotation_of(view), {}, true};
  if (!under_way(out.phase)) return out;
  std::set<std::string> given_up, known;
  for (const auto& machine : out.left_behind) given_up.insert(machine.id);
  std::size_t servers = 0, servers_ready = 0;
  for (const auto& member : members_of(view)) {
    known.insert(member.node.empty() ? member.name : member.node.text);
    if (member.removed) continue;
    const bool ready = has_completed(view, member.id, out.step);
    if (member.role == MemberRole::server) {
      ++servers;
      servers_ready += ready ? 1 : 0;
    }
    if (!ready && !given_up.contains(member.id) && out.phase != CaPhase::seal)
      out.waiting.push_back({member.id, member.name, out.phase});
  }
  out.servers_suffice = out.phase == CaPhase::seal ? servers_ready > 0 : 2 * servers_ready > servers;
  // Also wait for nodes that are not members. Their certificates were made by hand, and the rotation would
  // cut them off.
  if (out.phase == CaPhase::trust)
    view.each_node([&](const model::NodePtr& node) {
      if (node->status != model::NodeStatus::down && !known.contains(node->id.text) &&
          !known.contains(node->name))
        out.waiting.push_back({node->id.text, node->name, out.phase});
    });
  std::ranges::sort(out.waiting, {}, &model::CaStraggler::name);
  return out;
}

std::optional<model::CaRotationChanged> next_in_rotation(const model::StateView& view, Duration in_phase) {
  auto status = ca_rotation_status(view);
  ASSERT(under_way(status.phase));
  const bool gives_up = status.forced && in_phase >= forced_patience(view);
  if (!status.servers_suffice || (!status.waiting.empty() && !gives_up)) return std::nullopt;
  status.left_behind.insert(status.left_behind.end(), status.waiting.begin(), status.waiting.end());
  return entering_phase(view, status, phase_after(status.phase));
}

}  // namespace core::server
