// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/backups.h"

#include <format>
#include <set>

#include "core/base/text/ascii.h"
#include "core/model/stored_record.h"

namespace core {
FIELDS_HERE(model::VolumeBackups)
FIELDS_HERE(model::BackupOrder)
FIELDS_HERE(model::BackupReport)
}  // namespace core

namespace core::model {
namespace {

std::string as_repository_part(std::string_view name) {
  std::string out;
  for (const char c : name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       c == '-' || c == '_' || (c == '.' && !out.empty());
    out += plain ? std::string(1, c) : std::format("~{:02x}", static_cast<unsigned char>(c));
  }
  return out;
}

}  // namespace

std::string repository_name(std::string_view ns, std::string_view volume_name) {
  return as_repository_part(ns) + "/" + as_repository_part(volume_name);
}

Status validate(const CopyTarget& target) {
  if (!target.path.empty())
    for (const auto part : ascii::split(target.path, '/'))
      if (part.empty() || part == "." || part == ".." || part.find('\0') != part.npos)
        return invalid("the path " + quoted(target.path) +
                       " must begin in the volume, as uploads/logo.png does");
  if (target.name.empty()) return ok_status();
  Volume request;
  request.create.emplace();
  auto volume = volume_to_create({}, request, target.name);
  volume.id = "00000000-0000-0000-0000-000000000000";
  return validate(volume, false);
}

DynamicHostVolume restored_volume(DynamicHostVolume volume, const BackupRun& run) {
  if (run.generation) volume.generation = *run.generation;
  volume.origin.reset();
  if (!run.elsewhere()) return volume;
  if (volume.plugin_id != "mkdir") volume.parameters.clear();
  volume.plugin_id = "mkdir";
  volume.node = run.node;
  volume.host_path.clear();
  volume.capacity = 0;
  volume.failure.clear();
  volume.before = {};
  volume.state = DynamicHostVolumeState::pending;
  return volume;
}

void each_backup_run(const StateView& view, const NodeId& node,
                     const std::function<void(const VolumeBackups&)>& visit) {
  view.each_record(RecordKind::volume_backups, [&](const RecordPtr& record) {
    const auto* backups = contents_of<VolumeBackups>(*record);
    if (backups != nullptr && backups->run && backups->run->node == node) visit(*backups);
  });
}

std::string backup_stamp(const StateView& view, const NodeId& node) {
  std::string stamp;
  each_backup_run(view, node, [&](const VolumeBackups& backups) {
    stamp += "backup:" + backups.run->id + "@" + std::string(to_word(backups.run->stage)) + " ";
  });
  return stamp;
}

bool creates_volume(const Volume& request, const std::string& name) {
  return request.create &&
         (request.per_alloc ? name.starts_with(request.source + "[") : name == request.source);
}

const VolumeCreation* creation_of(const Job& job, const std::string& name) {
  const VolumeCreation* out = nullptr;
  for (const auto& group : job.groups)
    for (const auto& [label, request] : group.volumes)
      if (creates_volume(request, name) && (out == nullptr || !out->backup)) out = &*request.create;
  return out;
}

bool passes_to(const DynamicHostVolume& volume, const Job& job, const StateView& view) {
  if (volume.created_by.empty() || volume.pinned || job.ends()) return false;
  const auto creator = view.job({volume.ns, volume.created_by});
  return !creator || (creator->ends() && !volume.backup);
}

std::vector<std::string> unused_backup_blocks(const Job& job, const StateView& view) {
  std::set<std::string> out;
  for (const auto& group : job.groups)
    for (const auto& one : group.volumes) {
      const auto& request = one.second;
      if (!request.create) continue;
      view.each<DynamicHostVolume>([&](const DynamicHostVolume& volume) {
        if (volume.ns != job.ns || !creates_volume(request, volume.name)) return;
        const bool follows = (volume.created_by == job.id || passes_to(volume, job, view)) &&
                             !(volume.backup && volume.backup->by_operator);
        if (follows && volume.backup && !creation_of(job, volume.name)->backup)
          out.insert("The backups of volume " + quoted(volume.name) +
                     " end: this version of the job has no backup block for it.");
        if (request.create->backup && !follows)
          out.insert(
              "The backup block of volume " + quoted(volume.name) +
              " has no effect: the volume does not follow this job. Put the block into the volume's file, "
              "and run `nomad volume create -id " +
              volume.id + " FILE`.");
      });
    }
  return {out.begin(), out.end()};
}

RecordKey volume_backups_key(std::string_view ns, std::string_view volume_id) {
  return {RecordKind::volume_backups, std::string(ns) + "/" + std::string(volume_id)};
}

Record to_record(const VolumeBackups& backups) {
  auto key = volume_backups_key(backups.ns, backups.volume);
  return {.kind = key.kind,
          .name = std::move(key.name),
          .doc = {to_compact_json(backups)},
          .create_index = {},
          .modify_index = {}};
}

std::optional<BackupRun> running_restore(const StateView& view, const DynamicHostVolume& volume) {
  const auto record = view.record(volume_backups_key(volume.ns, volume.id));
  const auto* backups = record ? contents_of<VolumeBackups>(*record) : nullptr;
  return backups != nullptr && backups->run && backups->run->restores() && !backups->run->extracts
             ? backups->run
             : std::nullopt;
}

}  // namespace core::model
