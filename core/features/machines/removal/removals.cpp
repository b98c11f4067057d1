// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/removal/removals.h"

#include <algorithm>

#include "core/features/images/server/answers.h"
#include "core/features/machines/membership/enrollment.h"
#include "core/features/machines/membership/removal_command.h"
#include "core/features/machines/model/event_removals.h"
#include "core/features/machines/removal/stranded.h"
#include "core/features/volumes/moves/planning.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/stored_record.h"
#include "core/procedures/procedure.h"
#include "core/server/nodes/drain_event.h"

namespace core::server {
namespace {

using model::Removal;
using model::RemovalStage;

// The polling interval. Neither the end of a drain nor a change of Raft's configuration wakes this duty.
constexpr Duration kRemovalLookEvery = 250ms;
// How long to wait for a change of Raft's configuration or leader before requesting it again.
constexpr Duration kRaftChangeTakes = 1s;
// How long until all servers refuse a revoked certificate; they check once a second. A removal is not done
// before that.
constexpr Duration kRefusedByAllWithin = 1250ms;
// A voter that has been silent for longer does not count towards the majority that must stay.
constexpr Duration kVoterHeardWithin = 3s;
// How long the record of an ended removal is kept, so that a repeated command can report that it is done.
constexpr Duration kEndedRemovalKept = 7 * 24h;

// Whether other nodes are still to copy a pushed image of which this node has a complete copy.
bool hands_over_image(const model::StateView& view, const NodeId& node) {
  return std::ranges::any_of(images_on(view, node).images, [&](const model::NodeImage& kept) {
    const auto image = model::image_in(view.record(model::image_key(kept.key)));
    return image && kept.copy == model::CopyState::complete && !shown_image(view, *image).settled;
  });
}

RemovalFacts::Node node_facts(const model::StateView& view, const model::MachineIds& machine) {
  using enum RemovalFacts::Node;
  const auto& id = machine.node;
  const auto node = view.node(id);
  if (!node) return gone;
  if (const auto holder = member_of_node(view, id);
      holder && !holder->removed && holder->id != machine.member)
    return rejoined;
  if (node->eligibility == model::Eligibility::eligible) return eligible;
  if (node->away()) return drained;
  if (node->drain || !model::moves_off(view, id).empty()) return draining;
  const auto allocs = view.pick_on(id, model::holds_room);
  if (!std::ranges::all_of(allocs, &model::Allocation::terminal)) return busy;
  if (hands_over_image(view, id)) return draining;
  return allocs.empty() ? drained : draining;
}

RemovalFacts::Server server_facts(const raft::StatusReport& raft, const ServerId& id, Instant now) {
  using enum RemovalFacts::Server;
  const auto* peer = id.empty() ? nullptr : raft.configuration.find(id);
  // Another leader may still undo a change that is not committed.
  if (peer == nullptr) return id.empty() || raft.configuration_committed ? gone : needed;
  if (!peer->voter) return dispensable;
  const auto others = raft.configuration.voters() - 1;
  if (others == 0) return last;
  const bool leads = raft.leader == id;
  std::size_t answering = leads ? 0 : 1;
  for (const auto& other : raft.peers)
    if (other.peer.voter && other.peer.id != id && other.heard_at &&
        now - *other.heard_at <= kVoterHeardWithin)
      ++answering;
  if (answering * 2 <= others) return needed;
  return leads ? leader : dispensable;
}

bool is_certified(const model::StateView& view, const std::string& member) {
  const auto record = member.empty() ? nullptr : view.record(member_key(member));
  if (!record) return false;
  const auto stored = model::decode_record<ClusterMember>(*record);
  return stored.ok() && !stored->removed;  // a damaged record counts as revoked
}

model::DrainStrategy removal_drain(const Removal& removal, WallTime now) {
  model::DrainStrategy drain;
  drain.deadline = removal.deadline;
  drain.started_at = {now};
  if (drain.deadline > Duration::zero()) drain.force_deadline = {now + drain.deadline};
  return drain;
}

model::RemovalStarted removal_started(Removal removal, bool drains, Setting& s) {
  model::RemovalStarted event{.removal = std::move(removal), .drain = {}, .evals = {}, .forgotten = {}};
  const auto node = s.view.node(event.removal.machine.node);
  if (!node || !drains) return event;
  event.drain = removal_drain(event.removal, s.now);
  event.evals = make_node_evals(node->id, node->modify_index, model::trigger::kNodeDrain, s);
  return event;
}

void take_removal_step(RemovalStep step, const Removal& removal, Setting& s, NextStep& out) {
  const auto& machine = removal.machine;
  const auto advance = [&](RemovalStage stage, std::string reason = "",
                           std::vector<model::Evaluation> evals = {}) {
    ASSERT(procedures::may_follow(procedures::Kind::removal, to_word(removal.stage), to_word(stage)));
    out.event.emplace(model::RemovalAdvanced{machine.id(), stage, std::move(reason), std::move(evals)});
  };
  switch (step) {
    case RemovalStep::wait:
      return;
    case RemovalStep::drain:
      if (auto again = drain_event(DrainNode{machine.node, removal_drain(removal, s.now)}, s); again.ok())
        out.event.emplace(std::move(*again));
      return;
    case RemovalStep::cancel:
      return advance(RemovalStage::stopped, kRemovalCancelled);
    case RemovalStep::abandon:
      return advance(RemovalStage::stopped, "the machine has joined again");
    case RemovalStep::refuse:
      return advance(RemovalStage::stopped, kRemovalOfLastVoter);
    case RemovalStep::detach: {
      // The node may have fallen silent during the drain.
      const auto safe = removal.force
                            ? ok_status()
                            : check_nothing_lost(stranded_by(s.view, last_node_of(s.view, machine)));
      return safe.ok() ? advance(RemovalStage::detaching)
                       : advance(RemovalStage::stopped, safe.error().detail);
    }
    case RemovalStep::hand_over:
      out.hand_over = true;
      return;
    case RemovalStep::take_vote:
      out.take_vote = machine.server;
      return;
    case RemovalStep::revoke:
      out.event.emplace(model::MemberRevoked{machine.member});
      return;
    case RemovalStep::purge: {
      const auto node = s.view.node(machine.node);
      return advance(RemovalStage::done, "",
                     node ? make_node_evals(node->id, node->modify_index, model::trigger::kNodeUpdate, s)
                          : std::vector<model::Evaluation>());
    }
  }
}

}  // namespace

Result<Prepared> prepare(const RemoveMachine& command, Setting& s) {
  Removal removal;
  auto& machine = removal.machine = command.machine;
  if (const auto bound = machine.member.empty() && !machine.node.empty()
                             ? member_of_node(s.view, machine.node)
                             : std::nullopt)
    machine.member = bound->id;
  if (machine.id().empty()) return invalid("the removal names no member, node or server");
  auto stored = model::find_removal(s.view, machine.id());
  if (stored && !stored->active()) stored.reset();
  if (!stored && machine.server.empty() && !s.view.node(machine.node) &&
      !is_certified(s.view, machine.member))
    return Error{Errc::not_found, "machine not found"};
  // With force and no time for a drain, the operator wants the machine out at once.
  const bool moves = !stored && !(command.force && command.deadline && *command.deadline < Duration::zero());
  auto volumes = moves ? plan_node_moves(s.view, machine.node, s.rng) : NodeMoves{};
  if (!stored && !command.force)
    TRY(check_nothing_lost(stranded_by(s.view, last_node_of(s.view, machine), {}, false, &volumes)));
  removal.deadline = command.deadline.value_or(stored ? stored->deadline : kRemovalDeadline);
  removal.force = command.force;
  const auto id = machine.id();
  auto event = removal_started(std::move(removal), !stored || command.deadline.has_value(), s);
  event.moves = std::move(volumes.moves);
  for (const auto& old : model::removals_of(s.view))
    if (!old.active() && old.machine.id() != id && s.now - old.changed.at > kEndedRemovalKept)
      event.forgotten.push_back(old.machine.id());
  return Prepared(Write{std::move(event), Answer{}});
}

NextStep next_in_removal(Turn& turn) {
  const auto& removal = *model::contents_of<Removal>(turn.record);
  const auto& machine = removal.machine;
  const RemovalFacts facts{.node = node_facts(turn.s.view, machine),
                           .server = server_facts(turn.raft, machine.server, turn.now),
                           .certified = is_certified(turn.s.view, machine.member)};
  const auto step = next_removal_step(removal.stage, facts);
  NextStep out{.look_again = kRemovalLookEvery};
  if (step == RemovalStep::purge && !machine.member.empty() && turn.lasts("revoked") < kRefusedByAllWithin)
    return out;
  take_removal_step(step, removal, turn.s, out);
  if (out.take_vote || out.hand_over) out.look_again = kRaftChangeTakes;
  return out;
}

Status check_not_removed(const model::StateView& view, const ServerId& server) {
  for (const auto& removal : model::removals_of(view))
    if (removal.machine.server == server &&
        (removal.stage == RemovalStage::detaching ||
         (removal.stage == RemovalStage::done && !removal.machine.member.empty())))
      return Error{Errc::denied, "this server was removed from the cluster"};
  return ok_status();
}

}  // namespace core::server
