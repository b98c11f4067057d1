// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/dynamic_host_volume.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/limits.h"
#include "core/model/stored_record.h"
#include "core/model/volume/standby_rules.h"

namespace core::model {
namespace {

Record volume_record(RecordKey key, std::string doc) {
  return {.kind = key.kind,
          .name = std::move(key.name),
          .doc = {std::move(doc)},
          .create_index = {},
          .modify_index = {}};
}

bool has_plain_letters(std::string_view name) {
  return std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  });
}

// With per_alloc, jobs ask for "name[0]".
Status check_volume_name(const std::string& name) {
  if (name.empty()) return invalid("missing name");
  auto plain = std::string_view(name);
  if (const auto bracket = plain.find('['); plain.ends_with(']') && bracket != plain.npos) {
    const auto number = plain.substr(bracket + 1, plain.size() - bracket - 2);
    if (!number.empty() && number.find_first_not_of("0123456789") == number.npos)
      plain = plain.substr(0, bracket);
  }
  if (name.size() > limits::kHostVolumeNameBytesMax || plain.empty() || !has_plain_letters(plain))
    return invalid("invalid name " + quoted(name) +
                   ": a name may have up to 128 letters, digits, '-', '_' and '.', and may end with an index "
                   "like \"[0]\"");
  return ok_status();
}

Status check_host_capability(const CsiCapability& capability) {
  const auto& modes = kHostAccessModes;
  if (std::find(modes.begin(), modes.end(), capability.access_mode) == modes.end())
    return invalid("invalid access mode: " + quoted(capability.access_mode));
  if (capability.attachment_mode != kFileSystem)
    return invalid("invalid attachment mode: " + quoted(capability.attachment_mode) +
                   ": host volumes have \"file-system\" only");
  return ok_status();
}

// Without an access mode, a reader may have any volume, and a writer any that several may write to.
bool serves(const CsiCapability& capability, const Volume& request) {
  if (!request.access_mode.empty()) return capability.access_mode == request.access_mode;
  return request.read_only ||
         (capability.access_mode != kHostAccessModes[0] && capability.access_mode != kOneWriter);
}

}  // namespace

void encode(json::Writer& w, const DynamicHostVolume& volume) {
  static const DynamicHostVolume kUsual;
  w.begin_object();
  DynamicHostVolume::fields([&](json::Name name, auto at, auto... level) {
    if (sizeof...(level) == 0 || !core::detail::equal(volume.*at, kUsual.*at))
      core::detail::encode_member(w, name, volume.*at, kUsual.*at, Zeros::keep);
  });
  w.end_object();
}

RecordKey dynamic_host_volume_key(std::string_view ns, std::string_view id) {
  return {RecordKind::host_volume, std::string(ns) + "/" + std::string(id)};
}

Record to_record(const DynamicHostVolume& volume) {
  return volume_record(dynamic_host_volume_key(volume.ns, volume.id), to_json(volume));
}

std::optional<DynamicHostVolume> find_dynamic_host_volume(const StateView& view, std::string_view ns,
                                                          std::string_view id) {
  const auto record = view.record(dynamic_host_volume_key(ns, id));
  if (!record) return std::nullopt;
  return volume_or_failed<DynamicHostVolume>(*record);
}

void each_dynamic_host_volume(const StateView& view,
                              const std::function<void(const DynamicHostVolume&, const RecordPtr&)>& visit) {
  view.each_record(RecordKind::host_volume, [&](const RecordPtr& record) {
    visit(volume_or_failed<DynamicHostVolume>(*record), record);
  });
}

RecordKey volume_claim_key(std::string_view ns, std::string_view id) {
  return {RecordKind::host_volume_claim, std::string(ns) + "/" + std::string(id)};
}

Record to_record(const VolumeClaim& claim) {
  return volume_record(volume_claim_key(claim.ns, claim.id), to_json(claim));
}

std::string volume_claim_id(std::string_view ns, std::string_view alloc_name, std::string_view volume_name) {
  // A digest, so that every server that applies a plan makes the same claim. '\n' is in none of the three.
  auto id = to_hex(digest({ns, "\n", alloc_name, "\n", volume_name}));
  for (const auto at : {8, 13, 18, 23}) id.insert(static_cast<std::size_t>(at), "-");
  return id;
}

bool is_volume_plugin(std::string_view name) {
  return !name.empty() && name.size() <= limits::kHostVolumeNameBytesMax && name[0] != '.' &&
         has_plain_letters(name);
}

Status validate(const DynamicHostVolume& volume, bool registers) {
  TRY(check_volume_name(volume.name));
  if (volume.ns.empty() || volume.ns == "*") return invalid("a volume needs a specific namespace");
  if (!is_uuid(volume.id)) return invalid("invalid ID " + quoted(volume.id) + ": IDs are given by servers");
  for (const auto& capability : volume.capabilities) TRY(check_host_capability(capability));
  for (const auto& constraint : volume.constraints)
    if (constraint.operand.starts_with("distinct_"))
      return invalid("a volume cannot have the constraint " + constraint.operand);
  if (volume.backup) TRY(validate(*volume.backup, false));
  if (volume.standby) TRY(validate_standby(volume));
  if (volume.snapshots) TRY(validate_snapshots(volume));
  if (volume.capacity_min < 0 || volume.capacity_max < 0) return invalid("a capacity cannot be negative");
  if (volume.capacity_max > 0 && volume.capacity_min > volume.capacity_max)
    return invalid("capacity_max (" + std::to_string(volume.capacity_max) +
                   ") must be larger than capacity_min (" + std::to_string(volume.capacity_min) + ")");
  if (!registers) {
    if (!is_volume_plugin(volume.plugin_id))
      return invalid("invalid plugin ID " + quoted(volume.plugin_id) +
                     ": it must be the name of a file in host_volume_plugin_dir, without a path");
    return ok_status();
  }
  if (volume.node.empty()) return invalid("cannot register volume: node ID is required");
  if (volume.host_path.empty()) return invalid("cannot register volume: host path is required");
  const auto in_path = "/" + volume.host_path + "/";
  if (!volume.host_path.starts_with('/') || in_path.find("/../") != in_path.npos)
    return invalid("cannot register volume: host path " + quoted(volume.host_path) +
                   " must be absolute, without \"..\"");
  return ok_status();
}

DynamicHostVolume volume_to_create(const Job& job, const Volume& request, std::string name) {
  DynamicHostVolume volume;
  volume.name = std::move(name);
  volume.ns = job.ns;
  volume.plugin_id = request.create->plugin_id;
  volume.parameters = request.create->parameters;
  volume.backup = request.create->backup;
  volume.standby = request.create->standby;
  volume.snapshots = request.create->snapshots;
  volume.pinned = request.create->pinned;
  volume.created_by = job.parent_id.empty() ? job.id : JobId{job.parent_id};
  for (const auto mode : kHostAccessModes)
    volume.capabilities.push_back({std::string(mode), std::string(kFileSystem)});
  return volume;
}

std::string refusal(const DynamicHostVolume& volume, const Volume& request) {
  if (volume.is_held()) return "host volume " + volume.name + " " + std::string(to_word(volume.hold));
  if (volume.state == DynamicHostVolumeState::failed && !volume.created_by.empty())
    return "host volume " + volume.name + " could not be created: " + volume.failure;
  if (volume.state != DynamicHostVolumeState::ready && !is_being_created(volume))
    return "host volume " + volume.name + " is not ready";
  const auto serves_it = [&](const auto& capability) { return serves(capability, request); };
  if (std::any_of(volume.capabilities.begin(), volume.capabilities.end(), serves_it)) return {};
  return "host volume " + volume.name + " is not available with access mode " +
         (request.access_mode.empty() ? "single-node-writer" : request.access_mode);
}

bool exclude_each_other(const Volume& one, const Volume& other) {
  return !one.read_only && !other.read_only &&
         (one.access_mode == kOneWriter || other.access_mode == kOneWriter);
}

const Volume* host_volume_request(const Allocation& alloc, std::string_view volume_name) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return nullptr;
  for (const auto& [name, request] : group->volumes)
    if (asks_for_host(request) && volume_source_of(request, alloc.name) == volume_name) return &request;
  return nullptr;
}

bool asks_for_volume(const TaskGroup& group, const std::string& name) {
  return std::ranges::any_of(group.volumes, [&](const auto& one) {
    const auto& request = one.second;
    return asks_for_host(request) &&
           (request.per_alloc ? name.starts_with(request.source + "[") : name == request.source);
  });
}

std::vector<AllocPtr> volume_users(const StateView& view, const DynamicHostVolume& volume) {
  auto allocs = view.pick_on(volume.node, holds_room);
  std::erase_if(allocs, [&](const AllocPtr& alloc) {
    return alloc->ns != volume.ns || host_volume_request(*alloc, volume.name) == nullptr;
  });
  return allocs;
}

std::string volume_command(std::string_view verb, const std::string& ns, const std::string& id) {
  return "nomad volume " + std::string(verb) + (ns == "default" ? " " : " -namespace " + ns + " ") +
         id.substr(0, 8);
}

}  // namespace core::model
