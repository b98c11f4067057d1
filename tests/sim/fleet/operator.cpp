// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/operator.h"

#include <algorithm>
#include <utility>

#include "core/base/text/base64.h"
#include "core/features/machines/membership/ca_commands.h"
#include "core/features/machines/membership/ca_rotation.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "store/snapshot/format.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kOperatorPause = 2s;
constexpr std::size_t kPieceBytes = 256 * 1024;

std::string digest_of(core::ByteView database) {
  core::Digest digest;
  for (std::size_t at = 0; at < database.size(); at += store::snapshot::kPieceBytes)
    digest = core::chain(digest, {database.substr(at, store::snapshot::kPieceBytes)});
  return to_hex(digest);
}

}  // namespace

void Operator::set_up() {
  for (const auto& machine : fleet_.machines) machine->busy = true;
  const auto all_joined = [this] { return unfinished().empty(); };
  fleet_.await([this] { return fleet_.observed.founded(); },
               [=, this] {
                 for (const auto& machine : fleet_.machines) join(*machine);
                 fleet_.await(all_joined, [this] { register_work(); });
               });
}

void Operator::register_work() {
  const auto run = [this](Service service) {
    fleet_.insist(core::server::RegisterJob{job_of(service, 0), false, {}});
  };
  for (const auto service :
       {Service::plugin, Service::migrating, Service::sticky, Service::leased, Service::host})
    run(service);
  for (std::size_t i = 0; i < 2; ++i) {
    auto volume = test::dynamic_host_volume(i, kVolume, std::string(core::model::kOneWriter));
    volume.node = fleet_.machines[i]->node.id;
    fleet_.insist(core::server::ChangeHostVolume{.volume = volume});
  }
  core::server::ChangeCsiVolume enroll;
  enroll.volume = test::csi_volume(kVolume);
  fleet_.insist(enroll, [run](const Answer&) { run(Service::csi); });
}

void Operator::act(core::Rng& rng) {
  const auto kind = rng.below(100);
  const bool upgraded = fleet_.observed.level() >= core::kOwnLevel;
  if (kind < 12) return archive_.save();
  if (!upgraded && kind < 70) return upgrade();
  if (kind < 27) return restore(rng);
  if (kind < 33) return rotate_ca();
  auto* const machine = take_machine(rng);
  if (machine == nullptr) return;
  if (kind < 55) return remove(*machine, rng);
  if (kind < 61) return revoke(*machine, rng);
  if (kind < 70) return clone(*machine, rng);
  if (kind < 76) return rename(*machine);
  maintain(*machine, rng);
}

void Operator::look() {
  if (follows_rotation()) fleet_.require(fleet_.authority.check_trust());
  retire_removed_servers();
  remove_lost_machines();
  revoke_unused_members();
  for (const auto& machine : fleet_.machines) {
    if (machine->busy) continue;
    const auto node = fleet_.observed.state().node(machine->node.id);
    const bool unused = node && !node->drain && node->eligibility != core::model::Eligibility::eligible;
    const bool locked_out = machine->answers() && is_locked_out(*machine);
    machine->busy = locked_out || unused;
    if (machine->busy) locked_out ? join(*machine) : put_to_work(*machine);
  }
}

std::string Operator::unfinished() const {
  for (const auto& machine : fleet_.machines)
    if (machine->busy) return "I23: the procedure on " + machine->name + " does not end";
  if (const auto status = core::server::ca_rotation_status(fleet_.observed.state());
      follows_rotation() && status.phase != core::model::CaPhase::done)
    return "I23: the rotation of the CA does not end: step " + std::to_string(status.step) + " waits for " +
           (status.waiting.empty() ? "nobody" : status.waiting.front().id);
  return restoring_ ? "I25: a backup cannot be restored" : "";
}

// One server at a time.
void Operator::upgrade() {
  for (const auto& server : fleet_.cluster.nodes()) {
    if (server->level() == core::kOwnLevel) continue;
    fleet_.world.say("the operator upgrades " + server->name());
    server->set_level(core::kOwnLevel);
    if (server->alive()) server->cut_power(test::kCrashes[0]);
    fleet_.cluster.start(*server);
    return fleet_.world.after(kOperatorPause, [this] { upgrade(); });
  }
}

void Operator::rotate_ca() {
  if (rotation_) return;
  fleet_.world.say("the operator replaces the CA");
  rotation_ = fleet_.observed.restores();
  fleet_.insist(core::server::RotateCa{kFirstCa, kNextCa, false});
}

void Operator::restore(core::Rng& rng) {
  const auto& backups = archive_.good();
  if (backups.empty() || std::exchange(restoring_, true)) return;
  const auto backup = rng.below(backups.size());
  fleet_.world.say("the operator restores backup " + std::to_string(backup));
  send_backup(backups[backup], ++serial_, 0);
}

void Operator::send_backup(const std::shared_ptr<const core::Bytes>& database, std::uint64_t attempt,
                           std::size_t sent) {
  const auto name = "restore-" + std::to_string(attempt);
  const auto piece = core::ByteView(*database).substr(sent, kPieceBytes);
  auto command = piece.empty()
                     ? Command(core::server::RestoreSnapshot{{name, sent, digest_of(*database)}})
                     : Command(core::server::SendSnapshotPiece{{name, sent, core::to_base64(piece)}});
  fleet_.submit(std::move(command), [=, this, bytes = piece.size()](const core::Result<Answer>& answer) {
    if (!answer.ok())
      return fleet_.world.after(kOperatorPause, [=, this] { send_backup(database, ++serial_, 0); });
    if (bytes > 0) return send_backup(database, attempt, sent + bytes);
    restoring_ = false;
  });
}

}  // namespace sim::fleet
