// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/restore_images.h"

#include <format>

#include "cli/cluster/requests.h"
#include "cli/common/progress.h"
#include "cli/features/machines/launcher.h"
#include "core/features/images/model/user_api.h"
#include "core/features/machines/backup/saved_images.h"
#include "net/secure/sealed_box.h"

namespace cli::enroll {
namespace {

namespace saved = core::server::backup;

constexpr core::Duration kNodeRegistersWithin = std::chrono::minutes(1);
constexpr int kPieceTries = 3;

// The images are normally next to the backup. If the backup is a file that was copied elsewhere, they are at
// the cluster's original backup location.
core::server::BackupPlan place_of_images(const Backup& backup) {
  auto beside = saved::images_place(backup.place);
  const auto& original = backup.kit.secrets.backups;
  if (backup.is_named_file && original &&
      (original->path.starts_with('/') || original->path.starts_with("s3://")) &&
      !agent::list_backup_files(beside, "").ok())
    return saved::images_place(*original);
  return beside;
}

core::Result<core::Bytes> read_piece(const core::server::BackupPlan& place, const std::string& name,
                                     const net::secure::Key& key) {
  for (int tries = 1;; ++tries) {
    if (interrupted()) return core::Error{core::Errc::unavailable, "Interrupted"};
    core::Bytes sealed;
    const auto read = agent::read_backup_file(place, name, [&](core::ByteView more) -> core::Status {
      sealed += more;
      if (sealed.size() <= 2 * saved::kSavedPieceBytes) return core::ok_status();
      return core::Error{core::Errc::corrupt, name + " is too large"};
    });
    if (read.ok()) {
      auto piece = net::secure::open_box(key, sealed);
      if (!piece.ok()) return core::within(place.path + "/" + name, piece.error());
      return piece;
    }
    if (tries == kPieceTries) return read.error();
  }
}

// The node checks each blob against its digest.
core::Status send_image(Api api, const Backup& backup, const core::server::BackupPlan& place,
                        const core::model::PushedImage& image) {
  using core::model::BlobProgress;
  api.use_namespace(image.key.ns);
  TRY(const auto missing,
      decoded<std::vector<BlobProgress>>(api.put("/v1/client/images/missing", core::to_json(image.content))));
  for (const auto& blob : image.content.blobs()) {
    if (std::ranges::count(missing, blob.digest, &BlobProgress::digest) == 0) continue;
    BlobProgress at;
    for (const auto& name : saved::saved_pieces(backup.public_key, blob)) {
      TRY(auto piece, read_piece(place, name, *backup.key));
      TRY(at, decoded<BlobProgress>(api.put("/v1/client/images/blob", std::move(piece),
                                            {{"digest", blob.digest},
                                             {"size", std::to_string(blob.size)},
                                             {"offset", std::to_string(at.offset)}})));
    }
    if (at.offset != blob.size) return core::Error{core::Errc::corrupt, "a saved layer is too short"};
  }
  return core::ok_status();
}

void warn_of_image(const Call& call, const core::model::PushedImage& image, const core::Error& why) {
  call.err(
      std::format("Warning: image {} of namespace {} is not restored. Push it again unless a remaining node "
                  "has it. Cause: {}",
                  image.pushed_as, image.key.ns, why.detail));
}

}  // namespace

core::Result<SentImages> send_images(const Call& call, const Api& api, const Backup& backup) {
  SentImages out;
  const auto images = saved::images_in_use(*backup.state.view);
  if (images.empty()) return out;
  // Only this machine's node can be listed: until the restore, the nodes of the old cluster refuse this
  // server.
  TRY(const auto nodes, decoded<std::vector<NodeStub>>(api.get("/v1/nodes")));
  if (nodes.empty()) {
    for (const auto& image : images)
      warn_of_image(call, image, core::invalid("with -no-client this machine keeps no images"));
    return out;
  }
  out.node = core::NodeId{nodes.front().id};
  const auto place = place_of_images(backup);
  for (const auto& image : images) {
    call.out(std::format("Restoring image {} ({})", image.pushed_as, size_text(image.content.bytes())));
    const auto sent = send_image(api, backup, place, image);
    if (interrupted()) return core::Error{core::Errc::unavailable, "Interrupted"};
    sent.ok() ? out.images.push_back(image) : warn_of_image(call, image, sent.error());
    // Keep the pushes of the other namespaces alive: the node deletes the blobs of a push that seems
    // abandoned.
    auto asking = api;
    for (const auto& earlier : out.images)
      if (earlier.key.ns != image.key.ns) {
        asking.use_namespace(earlier.key.ns);
        (void)asking.put("/v1/client/images/missing", core::to_json(earlier.content));
      }
  }
  return out;
}

void announce_images(const Call& call, const Api& api, const SentImages& sent) {
  if (sent.images.empty()) return;
  const auto end = call.context.now() + kNodeRegistersWithin;
  (void)poll_progress(std::chrono::milliseconds(100), [&]() -> core::Result<bool> {
    return api.get("/v1/node/" + sent.node.text).ok() || call.context.now() >= end || interrupted();
  });
  auto asking = api;
  for (const auto& image : sent.images) {
    asking.use_namespace(image.key.ns);
    const auto noted =
        asking.put("/v1/images", core::to_json(core::model::ImagePush{"", image.content, sent.node}));
    if (!noted.ok()) warn_of_image(call, image, noted.error());
  }
}

}  // namespace cli::enroll
