// SPDX-License-Identifier: MPL-2.0
// Copies the blobs of pushed images from nodes to the place of the backups, one piece at a time.

#include <format>

#include "agent/features/machines/server/backups.h"
#include "agent/server/storage/backup_place.h"
#include "core/base/digests/digest_stream.h"
#include "core/base/limits/images.h"
#include "core/base/text/base64.h"
#include "core/features/images/model/node_api.h"
#include "core/features/machines/backup/saved_images.h"
#include "core/model/node/advertised.h"
#include "net/http/target.h"
#include "net/secure/sealed_box.h"

namespace agent::server {

namespace backup = core::server::backup;

namespace {

// `files` was listed before the backups are listed here, and a backup is stored before its blob list. So
// nothing that another server is saving right now counts as surplus.
core::Status prune_images(BackupPlace& backups, BackupPlace& images, const std::vector<std::string>& files) {
  if (files.empty()) return core::ok_status();
  TRY(const auto stored, backups.list(std::string(core::server::kBackupNames)));
  const auto lists = backup::kept_image_lists(files, stored);
  std::set<std::string> needed;
  for (const auto& list : lists) {
    std::string json;
    TRY(images.get(list, [&](core::ByteView piece) {
      json += piece;
      return core::ok_status();
    }));
    const auto names = core::from_json<std::vector<std::string>>(json, {.bytes = json.size()});
    if (!names.ok()) return core::within(list, names.error());
    needed.insert(names->begin(), names->end());
  }
  for (const auto& file : backup::surplus_image_files(files, lists, needed)) TRY(images.remove(file));
  return core::ok_status();
}

}  // namespace

// The state of one blob's copy. The loop and the worker access it alternately, never at the same time.
struct Backups::BlobCopy {
  backup::SaveBlob work;
  std::vector<std::string> pieces;
  std::size_t next = 0;
  core::Sha256 hash;

  core::Error fault_of_node(const std::string& why) const {
    return {core::Errc::unavailable, "node " + work.node->name + ": " + why};
  }

  core::Result<backup::Done> store(BackupPlace& place, core::ByteView piece) {
    // The last piece marks a blob as verified. Remove one from an earlier attempt before writing unverified
    // pieces.
    if (next == 0 && pieces.size() > 1) (void)place.remove(pieces.back());
    hash.add(piece);
    if (next + 1 == pieces.size() && "sha256:" + core::hex(hash.take()) != work.blob.digest)
      return fault_of_node("its copy does not match the digest");
    TRY(const auto sealed, net::secure::seal_box(core::from_base64(work.public_key).value_or(""), piece));
    auto content = BackupContent::of(sealed);
    content.reserve = core::limits::kImageDiskReserveBytes;  // the disk may be that of the Raft log
    if (const auto stored = place.put(pieces[next], content); !stored.ok()) {
      (void)place.remove(pieces[next]);  // the failed write may have left a wrong piece
      return core::Error{core::Errc::io, stored.error().detail};
    }
    ++next;
    return backup::Done{};
  }
};

void Backups::start(const backup::ListBlobs& work) {
  on_worker([&env = deps_.env, plan = *plan_, blobs = work.names,
             name = core::server::backup_name(deps_.driver.cluster_id(),
                                              work.backup)]() -> core::Result<backup::Done> {
    const auto images = backup_place(env, backup::images_place(plan));
    if (const auto json = core::to_json(blobs); !blobs.empty())
      TRY(images->put(backup::image_list_name(name), BackupContent::of(json)));
    auto files = images->list("");
    if (!files.ok() && blobs.empty()) return backup::Done{};  // there need not be a folder
    if (!files.ok()) return files.error();
    const auto pruned = prune_images(*backup_place(env, plan), *images, *files);
    return backup::Done{.text = pruned.ok() ? "" : pruned.error().detail, .files = std::move(*files)};
  });
}

void Backups::start(const backup::SaveBlob& work) {
  const auto copy = std::make_shared<BlobCopy>();
  copy->work = work;
  copy->pieces = backup::saved_pieces(work.public_key, work.blob);
  fetch_piece(copy);
}

void Backups::fetch_piece(const std::shared_ptr<BlobCopy>& copy) {
  if (copy->next == copy->pieces.size()) return answer({});
  const auto& [key, ns, blob, node] = copy->work;
  const auto offset = copy->next * backup::kSavedPieceBytes;
  const auto length = std::min(backup::kSavedPieceBytes, blob.size - offset);
  const auto address = net::uv::parse_host_port(node->http_addr, 4646);
  if (!address.ok()) return answer({copy->fault_of_node(address.error().detail)});
  net::http::Outgoing request{
      .target =
          std::format("/v1/client/images/blob?namespace={}&digest={}&offset={}&length={}",
                      net::http::percent_encode(ns), net::http::percent_encode(blob.digest), offset, length),
      .detour = std::bind_front(&NodeTunnels::open, &deps_.tunnels, node->id),
      .only_detour = true,
      .connect_anew = true,  // nodes behind different NATs may have one address
      .body_bytes_max = backup::kSavedPieceBytes};
  request.headers.set("X-Nomad-Token", core::model::blob_token(node->secret_id, ns, blob.digest));
  request.headers.set("Connection", "close");
  if (core::model::speaks_https(*node)) {
    request.tls = other_agents_ ? other_agents_() : nullptr;
    if (!request.tls)
      return answer({copy->fault_of_node("it uses HTTPS, and this agent has no usable tls.ca_file")});
  }
  nodes_.send(
      *address, std::move(request), [this, copy, length](const core::Result<net::http::Response>& got) {
        if (!got.ok()) return answer({copy->fault_of_node(got.error().detail)});
        auto piece = got->body.text();
        if (got->status == 200 && piece.size() == length) return store_piece(copy, std::move(piece));
        answer({copy->fault_of_node(
            std::format("it does not give layer {:.19} (status {})", copy->work.blob.digest, got->status))});
      });
}

void Backups::store_piece(const std::shared_ptr<BlobCopy>& copy, core::Bytes piece) {
  on_worker([&env = deps_.env, plan = backup::images_place(*plan_), copy,
             piece = std::move(piece)] { return copy->store(*backup_place(env, plan), piece); },
            [this, copy] { fetch_piece(copy); });
}

}  // namespace agent::server
