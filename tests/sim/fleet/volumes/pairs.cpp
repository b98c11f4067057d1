// SPDX-License-Identifier: MPL-2.0
// The owner's actions, and the way to the pair of a history.
#include "core/model/volume/own_volumes.h"
#include "core/procedures/adapters.h"
#include "core/server/procedures/kinds.h"
#include "tests/sim/fleet/volumes/backup_io.h"
#include "tests/sim/fleet/volumes/owner.h"

namespace sim::fleet {

void VolumeOwner::cancel(const core::procedures::Procedure& procedure) {
  if (auto command = core::server::cancellation(procedure); command.ok())
    ask("cancel the " + procedure.title, std::move(*command));
}

void VolumeOwner::act(Action action, const Volume& volume, const core::NodeId& node) {
  auto& rng = fleet_.world.rng();
  switch (action) {
    case Action::move:
      return ask("move " + volume.name,
                 core::server::MoveVolume{volume.ns, volume.id, core::make_uuid(rng),
                                          node == volume.node ? core::NodeId{} : node});
    case Action::backup:
      return ask(core::server::BackupOperation::backup, volume, node);
    case Action::restore:
      return ask(core::server::BackupOperation::restore, volume, node);
    case Action::removal:
      return operator_.take_away(*fleet_.machine_of(node), rng);
    case Action::deletion:
      return void((deleting_[volume.id] = volume).purge = rng.chance(300));
    case Action::undeletion:
      return undelete(volume.name, false);
    case Action::new_policy:
      return register_job(Service::backed);
    case Action::old_snapshot:
      return operator_.restore(rng);
    case Action::node_fault:
      return mishaps_.strike_machine(*fleet_.machine_of(node), rng);
    case Action::leader_fault:
      if (auto* const leader = fleet_.cluster.leader(); leader != nullptr && leader->alive())
        leader->cut_power(test::kCrashes[0]);
      return;
    case Action::failover:
      return ask("fail over " + volume.name,
                 core::server::FailOverVolume{volume.ns, volume.id, core::make_uuid(rng)});
    case Action::cancel:
      break;
  }
  UNREACHABLE();
}

std::string VolumeOwner::seek_pair() {
  using core::procedures::Kind;
  if (!pair_) return "";
  if (archive_.good().empty()) archive_.save();
  const auto volumes = core::model::volumes_named(state(), "default", kBackedVolume);
  if (!volumes.empty() && !archive_.good().empty() &&
      std::ranges::none_of(core::procedures::all_procedures(state()),
                           [](const auto& one) { return one.active() && one.kind != Kind::certificate; })) {
    const auto& volume = paired_.emplace(volumes[0]);
    // The first machines have volumes that cannot move.
    if (const auto& last = fleet_.machines.back()->node.id; pair_->kind == Kind::removal)
      act(volume.node == last ? Action::removal : Action::move, volume, last);
    else if (pair_->kind == Kind::failover)
      act(Action::failover, volume, {});
    else if (pair_->kind == Kind::backup)
      ask(pair_->stage == "listing" ? core::server::BackupOperation::list
                                    : core::server::BackupOperation::backup,
          volume);
    else
      act(pair_->kind == Kind::move ? Action::move : Action::restore, volume, any_node(fleet_.world.rng()));
  }
  return pair_->text();
}

void VolumeOwner::meet_pair(const core::procedures::Procedure& procedure,
                            const std::vector<core::NodeId>& nodes) {
  if (!pair_ || !paired_ || procedure.kind != pair_->kind) return;
  if (pair_->stage == "undoing" && procedure.stage == "stopping") return cancel(procedure);
  if (procedure.stage != pair_->stage) return;
  fleet_.world.say("the pair is met: " + pair_->text());
  const auto second = std::exchange(pair_, std::nullopt)->second;
  second == Action::cancel ? cancel(procedure)
                           : act(second, *paired_, nodes[fleet_.world.rng().below(nodes.size())]);
}

}  // namespace sim::fleet
