// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/transfers.h"

#include "core/features/volumes/client/copies.h"
#include "core/model/volume/seeding.h"

namespace core::client::volumes {

Status check_transfer(Disk& disk, const TransferRequest& request) {
  const auto refused = [&](std::string_view why) {
    return Error{Errc::conflict, "volume " + core::quoted(request.name) + " " + std::string(why)};
  };
  if (request.in_use && request.imports) return refused("is in use; stop the jobs that mount it");
  if (request.in_use && !request.live)
    return refused("is in use, so its files may not fit together; stop the jobs that mount it, or add -live");
  if (!request.offered && request.imports)
    return model::validate(imported_volume(request, "00000000-0000-0000-0000-000000000000"), false);
  if (!request.offered)
    return Error{Errc::not_found, "this node offers no host volume " + core::quoted(request.name)};
  const auto& volume = *request.offered;
  if (volume.is_held() || !volume.move.empty())
    return refused(to_word(volume.is_held() ? volume.hold : model::VolumeHold::move));
  if (!request.imports) return Copies(disk, {}).confirm(volume);
  if (!volume.is_mkdir()) return refused("is not of the plugin mkdir, which alone takes an import");
  TRY(const auto directory, disk.look(volume));
  if (directory.empty || request.replace) return ok_status();
  return refused("is not empty; with -replace its present data goes to the trash");
}

// Builds the volume as a job's `create` block would.
model::DynamicHostVolume imported_volume(const TransferRequest& request, std::string id) {
  model::Job job;
  job.ns = request.ns;
  job.id = request.job;
  model::Volume block;
  block.create.emplace().parameters = {{"mode", "0755"}};
  auto volume = model::volume_to_create(job, block, request.name);
  volume.id = std::move(id);
  volume.node = request.node;
  volume.state = model::DynamicHostVolumeState::ready;
  return volume;
}

model::TrashEntry superseded_entry(const std::string& ns, const std::string& volume, const NodeId& node,
                                   std::string id, WallTime now) {
  auto files =
      imported_volume({.ns = ns, .name = model::superseded_volume_name(volume), .node = node}, std::move(id));
  files.create_time = now;
  return {.id = Trash::entry_id(files, "seeding"),
          .volume = files,
          .time = {now},
          .expires = {now + limits::kTrashKept}};
}

// If the agent dies before the data is in the trash, the next pass finds a verified copy without a procedure,
// and moves it there.
Result<std::string> shelve_import(Disk& disk, model::DynamicHostVolume volume, WallTime now,
                                  const std::function<Status(const std::string&)>& fill) {
  TRY(const auto directory, disk.look(volume));
  volume.host_path = directory.path;
  volume.create_time = now;
  const model::VolumeMark mark{.volume = volume, .state = model::MarkState::verified};
  TRY(disk.put_mark(mark));
  TRY(fill(directory.path));
  TRY(Trash(disk, now).put(mark, model::TrashReason::abandoned, "import"));
  disk.remove_mark(volume.id);
  return Trash::entry_id(volume, "import");
}

}  // namespace core::client::volumes
