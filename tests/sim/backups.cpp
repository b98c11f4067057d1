// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/backups.h"

#include "core/base/text/base64.h"
#include "core/model/settings/cluster_level.h"
#include "store/snapshot/format.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kBackupPause = 6s, kAnswerWithin = 2s;
// A restore that was begun before the faults ended has taken effect by then, or never will.
constexpr core::Duration kRestoresSettled = 10s;
constexpr std::size_t kBackupPieceBytes = 96 * 1024;

std::string digest_of_backup(core::ByteView database) {
  core::Digest digest;
  for (std::size_t at = 0; at < database.size(); at += store::snapshot::kPieceBytes)
    digest = core::chain(digest, {database.substr(at, store::snapshot::kPieceBytes)});
  return to_hex(digest);
}

}  // namespace

Backups::Backups(World& world, Cluster& cluster, Workload& workload)
    : world_(world),
      cluster_(cluster),
      workload_(workload),
      rng_(world.rng().fork()),
      active_(rng_.chance(250)) {}

void Backups::start() {
  if (active_) world_.after(rng_.jitter(kBackupPause), [this] { save(); });
}

// A restored state may have nodes that were being drained.
void Backups::calm() {
  if (std::exchange(active_, false)) world_.after(kRestoresSettled, [this] { workload_.end_drains(); });
}

void Backups::save() {
  if (!active_) return;
  auto* const server = cluster_.any();
  const bool ready = server != nullptr && !server->paused() &&
                     core::model::cluster_level(*server->server().view()) >= core::kOldestLevel;
  auto saved = ready ? server->save_backup() : core::Result<core::Bytes>(core::Error{});
  if (!saved.ok()) return start();
  database_ = std::move(*saved);
  ++restores_;
  sent_ = 0;
  world_.after(rng_.jitter(kBackupPause), [this] { send(); });
}

void Backups::send() {
  if (!active_) return;
  const auto request = ++requests_;
  world_.after(kAnswerWithin, [this, request] {
    if (requests_ == request) {
      sent_ = 0;
      ++restores_;
      send();
    }
  });
  auto* const server = cluster_.any();
  if (server == nullptr) return;
  const auto name = "restore-" + std::to_string(restores_);
  const auto piece = core::ByteView(database_).substr(sent_, kBackupPieceBytes);
  const auto command =
      piece.empty()
          ? core::server::Command(core::server::RestoreSnapshot{{name, sent_, digest_of_backup(database_)}})
          : core::server::Command(core::server::SendSnapshotPiece{{name, sent_, core::to_base64(piece)}});
  server->submit(command,
                 [this, request, bytes = piece.size()](const core::Result<core::server::Answer>& answer) {
                   if (!answer.ok() || requests_ != request) return;
                   ++requests_;
                   sent_ += bytes;
                   if (bytes > 0) return world_.after(core::Duration(1), [this] { send(); });
                   world_.say("a snapshot is restored, and the state goes on at " + to_string(answer->index));
                   start();
                 });
}

}  // namespace sim
