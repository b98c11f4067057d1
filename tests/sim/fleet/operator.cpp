// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/operator.h"

#include <algorithm>

#include "core/base/text/base64.h"
#include "core/model/settings/cluster_level.h"
#include "store/snapshot/format.h"
#include "tests/sim/fleet/checkers.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kMaintenanceMost = 40s, kTidyPause = 2s;
constexpr std::size_t kPieceBytes = 256 * 1024;

std::string digest_of(core::ByteView database) {
  core::Digest digest;
  for (std::size_t at = 0; at < database.size(); at += store::snapshot::kPieceBytes)
    digest = core::chain(digest, {database.substr(at, store::snapshot::kPieceBytes)});
  return to_hex(digest);
}

core::server::DrainNode end_of_drain(const Machine& machine) { return {machine.node.id, std::nullopt, true}; }

}  // namespace

void Operator::set_up() {
  const auto run = [this](Service service) {
    fleet_.insist(core::server::RegisterJob{job_of(service, 0), false, {}});
  };
  const auto all_ready = [this] {
    return fleet_.observed.begun() && std::ranges::all_of(fleet_.machines, [this](const auto& machine) {
             const auto node = fleet_.observed.state().node(machine->node.id);
             return node && node->status == core::model::NodeStatus::ready;
           });
  };
  fleet_.await(all_ready, [=, this] {
    for (const auto service : {Service::plugin, Service::migrating, Service::sticky, Service::leased})
      run(service);
    for (std::size_t i = 0; i < 2; ++i) {
      auto volume = test::made_volume(i, kVolume, std::string(core::model::kOneWriter));
      volume.node = fleet_.machines[i]->node.id;
      fleet_.insist(core::server::ChangeHostVolume{.volume = volume});
    }
    run(Service::host);
    core::server::ChangeCsiVolume enroll;
    enroll.volume = test::csi_volume(kVolume);
    fleet_.insist(enroll, [run](const Answer&) { run(Service::csi); });
  });
}

void Operator::act(core::Rng& rng) {
  const auto kind = rng.below(100);
  if (kind < 15) return save_backup();
  if (kind < 35) return restore(rng);
  if (kind < 50) return upgrade();
  auto* const machine = take_machine(rng);
  if (machine == nullptr) return;
  if (kind < 60) return rename(*machine);
  maintain(*machine, rng);
}

void Operator::calm() {
  fleet_.world.after(kTidyPause, [this] { calm(); });
  for (const auto& machine : fleet_.machines) {
    const auto node = fleet_.observed.state().node(machine->node.id);
    if (!machine->busy && node && !node->drain && node->eligibility != core::model::Eligibility::eligible)
      fleet_.submit(end_of_drain(*machine), [](const core::Result<Answer>&) {});
  }
}

std::string Operator::unfinished() const {
  for (const auto& machine : fleet_.machines)
    if (machine->busy) return "I23: the procedure on " + machine->name + " does not end";
  return restoring_ ? "I25: a backup cannot be restored" : "";
}

Machine* Operator::take_machine(core::Rng& rng) {
  auto& machine = *fleet_.machines[rng.below(fleet_.machines.size())];
  const auto free = std::ranges::count_if(fleet_.machines, [](const auto& one) { return !one->busy; });
  if (machine.busy || free < 3) return nullptr;
  machine.busy = true;
  return &machine;
}

// A drain promises nothing about a node that was down meanwhile, or once its deadline has passed.
void Operator::drain(Machine& machine, core::Duration deadline, std::function<void(bool)> then) {
  fleet_.world.say("the operator drains " + machine.name);
  const auto& observed = fleet_.observed;
  const auto begun = fleet_.world.now();
  const auto restores = observed.restores();
  const core::server::DrainNode command{machine.node.id, core::model::DrainStrategy{deadline, false, {}, {}}};
  fleet_.insist(command, [=, this, &machine, &observed](const Answer&) {
    const auto ended = [&machine, &observed] {
      const auto node = observed.state().node(machine.node.id);
      return !node || !node->drain;
    };
    fleet_.await(ended, [=, this, &machine, &observed] {
      fleet_.world.say("the drain of " + machine.name + " has ended");
      const bool whole = observed.restores() == restores && !observed.was_away(machine.node.id, begun) &&
                         (deadline == 0s || fleet_.world.now() < begun + deadline);
      if (whole) fleet_.require(check_drained(machine));
      then(whole);
    });
  });
}

// Drains the machine, and switches it off for a while.
void Operator::maintain(Machine& machine, core::Rng& rng) {
  const auto deadline = rng.chance(200) ? 1s + rng.jitter(10s) : 0s;
  drain(machine, deadline, [this, &machine, pause = rng.jitter(kMaintenanceMost)](bool whole) {
    if (!whole) return put_to_work(machine);
    machine.retired = true;
    machine.switch_off();
    fleet_.world.after(pause, [this, &machine] { put_to_work(machine); });
  });
}

void Operator::put_to_work(Machine& machine) {
  if (std::exchange(machine.retired, false)) machine.start();
  fleet_.insist(end_of_drain(machine), [&machine](const Answer&) { machine.busy = false; });
}

// Sometimes it gets the name of another machine.
void Operator::rename(Machine& machine) {
  machine.node.name = machine.node.name == machine.name ? fleet_.machines.front()->node.name : machine.name;
  fleet_.world.say("the operator renames " + machine.name + " to " + machine.node.name);
  machine.kill_agent();
  machine.start();
  machine.busy = false;
}

// One server at a time.
void Operator::upgrade() {
  for (const auto& server : fleet_.cluster.nodes()) {
    if (server->level() == core::kOwnLevel) continue;
    fleet_.world.say("the operator upgrades " + server->name());
    server->set_level(core::kOwnLevel);
    if (server->alive()) server->cut_power(test::kCrashes[0]);
    fleet_.cluster.start(*server);
    return fleet_.world.after(kTidyPause, [this] { upgrade(); });
  }
}

void Operator::save_backup() {
  auto* const server = fleet_.cluster.leader();
  if (server == nullptr || server->paused() || !server->stored_all()) return;
  auto saved = server->save_backup();
  if (!saved.ok()) return;
  fleet_.world.say("the operator saves backup " + std::to_string(backups_.size()));
  backups_.push_back(std::move(*saved));
}

void Operator::restore(core::Rng& rng) {
  if (backups_.empty() || std::exchange(restoring_, true)) return;
  const auto backup = rng.below(backups_.size());
  fleet_.world.say("the operator restores backup " + std::to_string(backup));
  send_backup(backup, ++attempts_, 0);
}

void Operator::send_backup(std::size_t backup, std::uint64_t attempt, std::size_t sent) {
  const auto name = "restore-" + std::to_string(attempt);
  const auto piece = core::ByteView(backups_[backup]).substr(sent, kPieceBytes);
  auto command = piece.empty()
                     ? Command(core::server::RestoreSnapshot{{name, sent, digest_of(backups_[backup])}})
                     : Command(core::server::SendSnapshotPiece{{name, sent, core::to_base64(piece)}});
  fleet_.submit(std::move(command), [=, this, bytes = piece.size()](const core::Result<Answer>& answer) {
    if (!answer.ok())
      return fleet_.world.after(kTidyPause, [=, this] { send_backup(backup, ++attempts_, 0); });
    if (bytes > 0) return send_backup(backup, attempt, sent + bytes);
    restoring_ = false;
  });
}

}  // namespace sim::fleet
