// SPDX-License-Identifier: MPL-2.0
#include "cli/volume/host_volume.h"

#include <algorithm>
#include <utility>

#include "cli/command.h"
#include "cli/common/warnings.h"
#include "cli/feature.h"
#include "cli/volume/host_volume_data.h"
#include "core/model/volume/instance_volumes.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

constexpr std::string_view kHostVolumes = "/v1/volume/host/";

struct HostVolumeRequest {
  core::model::DynamicHostVolume volume;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &HostVolumeRequest::volume);
  }
};

struct ShownHostVolume : HostVolumeStub {
  std::int64_t capacity = 0;
  std::string host_path, failure, hold;
  std::vector<core::model::CsiCapability> capabilities;
  std::vector<core::model::Constraint> constraints;
  std::vector<AllocStub> allocations;
  template <class Visit>
  static void fields(Visit&& visit) {
    HostVolumeStub::fields(visit);
    visit("CapacityBytes", &ShownHostVolume::capacity);
    visit("HostPath", &ShownHostVolume::host_path);
    visit("Failure", &ShownHostVolume::failure);
    visit("Hold", &ShownHostVolume::hold);
    visit("RequestedCapabilities", &ShownHostVolume::capabilities);
    visit("Constraints", &ShownHostVolume::constraints);
    visit("Allocations", &ShownHostVolume::allocations);
  }
};
struct MadeHostVolume {
  HostVolumeStub volume;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &MadeHostVolume::volume);
  }
};

struct ShownClaim {
  std::string id, ns, job, volume_id, volume_name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ShownClaim::id);
    visit("Namespace", &ShownClaim::ns);
    visit("JobID", &ShownClaim::job);
    visit("VolumeID", &ShownClaim::volume_id);
    visit("VolumeName", &ShownClaim::volume_name);
  }
};

Api::Parameters inside(const std::string& ns) {
  return ns.empty() ? Api::Parameters{} : Api::Parameters{{"namespace", ns}};
}

void show_summaries(const Call& call, const std::vector<HostVolumeStub>& volumes) {
  const auto summaries = summaries_of(call, volumes);
  std::vector<Row> rows{{"Name", "ID", "Namespace", "Plugin ID", "Node", "State", "Size", "Other Copy"}};
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const auto& volume = volumes[i];
    rows.push_back({volume.name, call.id(volume.id), volume.ns, volume.plugin_id, summaries[i].node,
                    volume.state, summaries[i].size, summaries[i].other_copy});
  }
  std::vector<std::string_view> may_go{"Plugin ID"};
  if (call.api.name_space() != "*") may_go.emplace_back("Namespace");
  call.out(call.table(std::move(rows), std::move(may_go)));
}

}  // namespace

const std::string_view kHostVolumeExample =
    R"(# A host volume: a directory on one node. `nomad volume create FILE` has a plugin make it;
# `nomad volume register FILE` takes a directory that exists.
name      = "database"
type      = "host"
plugin_id = "mkdir"

# For `volume register`, instead of the plugin:
# node_id   = "f7476465-4d6e-c0de-26d0-e383c49be941"
# host_path = "/srv/database"

# Without these, any node with the plugin will do.
# node_pool = "default"
# constraint {
#   attribute = "${attr.kernel.name}"
#   value     = "linux"
# }

# For plugins that limit the size. "mkdir" does not.
# capacity_min = "10GiB"
# capacity_max = "20GiB"

# One block for each way in which jobs may use it.
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

# Values for the plugin.
# parameters { mode = "0700" }

# Backups with restic, to a directory or to "s3://bucket/prefix".
# backup {
#   every = "24h"
#   keep  = 7
#   to    = "/var/backups/nomad"
# }

# A copy on another node, which takes over when this one is down.
# standby {
#   every    = "10s"
#   failover = true
# }

# Earlier moments, for `nomad volume restore -at`.
# snapshots {
#   keep = "48h"
# }
)";

core::Result<int> make_host_volume(const Call& call, core::model::DynamicHostVolume volume, bool registers) {
  if (const auto id = call.text("id"); !id.empty()) volume.id = id;
  if (!volume.id.empty()) {
    TRY(const auto known, host_volume_named(call, volume.id));
    if (!known) return Error{Errc::not_found, "No host volume with ID " + core::quoted(volume.id) + " found"};
    volume.id = known->id;
    volume.ns = known->ns;
  }
  const auto ns = call.text("namespace").empty() ? volume.ns : call.text("namespace");
  const std::string_view failing = registers ? "Error registering volume" : "Error creating volume";
  TRY(const auto reply, call.put(failing, std::string(kHostVolumes) + (registers ? "register" : "create"),
                                 core::to_json(HostVolumeRequest{std::move(volume)}), inside(ns)));
  show_reply_warnings(call, reply);
  TRY(const auto made, call.shown<MadeHostVolume>(failing, reply.body.root()));
  call.out(std::string(registers ? "==> Registered" : "==> Created") + " host volume " + made.volume.name +
           " with ID " + made.volume.id);
  if (!call.has("detach")) call.out("    Volume \"" + call.id(made.volume.id) + "\" " + made.volume.state);
  return 0;
}

core::Result<std::vector<HostVolumeStub>> host_volumes(const Call& call, const std::string& typed) {
  return call.read<std::vector<HostVolumeStub>>("Error querying volumes", "/v1/volumes",
                                                {{"type", "host"}, {"prefix", typed}});
}

bool HostVolumeStub::is_called(const std::string& typed) const {
  return name == typed || core::model::is_indexed_name_of(typed, name, created_by);
}

core::Result<std::optional<HostVolumeStub>> host_volume_named(const Call& call, const std::string& typed) {
  if (typed.empty()) return std::optional<HostVolumeStub>();
  TRY(const auto all, host_volumes(call, typed));
  for (const auto& volume : all)
    if (volume.id == typed) return std::optional(volume);
  // "NAME" does not stand for "NAME[0]" beside a volume of that name, or beside the volumes of replicas.
  const bool exact = std::ranges::any_of(
      all, [&](const auto& volume) { return volume.name == typed || volume.name == typed + "[1]"; });
  const auto is_named = [&](const auto& volume) {
    return exact ? volume.name == typed : volume.is_called(typed);
  };
  if (std::count_if(all.begin(), all.end(), is_named) == 1)
    return std::optional(*std::find_if(all.begin(), all.end(), is_named));
  if (all.size() == 1) return std::optional(all.front());
  if (all.empty()) return std::optional<HostVolumeStub>();
  std::string ids;
  for (const auto& volume : all) ids += "\n" + volume.id + "  " + volume.name;
  return Error{Errc::conflict, core::quoted(typed) + " matched several host volumes:" + ids};
}

core::Result<int> delete_host_volume(const Call& call, const HostVolumeStub& volume) {
  auto parameters = inside(volume.ns);
  if (call.has("force")) parameters.emplace_back("force", "true");
  if (call.has("purge")) parameters.emplace_back("purge", "true");
  const auto gone = call.api.remove(std::string(kHostVolumes) + path_id(volume.id), std::move(parameters));
  if (!gone.ok()) return core::within("Error deleting volume", gone.error());
  call.out("Successfully deleted volume \"" + volume.id + "\"!");
  if (!call.has("purge"))
    for (const auto explain : feature_hooks(&Feature::after_volume_deletion)) explain(call, volume);
  return 0;
}

core::Result<int> show_host_volume(const Call& call, const HostVolumeStub& stub) {
  constexpr std::string_view kFailing = "Error querying volume";
  TRY(const auto reply, call.get(kFailing, std::string(kHostVolumes) + path_id(stub.id), inside(stub.ns)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto volume, call.shown<ShownHostVolume>(kFailing, reply.body.root()));
  const auto size = volume.capacity > 0 ? size_text(static_cast<std::uint64_t>(volume.capacity)) : "<none>";
  std::vector<std::pair<std::string, std::string>> lines{
      {"ID", volume.id},
      {"Name", volume.name},
      {"Type", "host"},
      {"Namespace", volume.ns},
      {"Plugin ID", volume.plugin_id.empty() ? "<none>" : volume.plugin_id},
      {"Node ID", volume.node_id},
      {"Node Pool", volume.node_pool},
      {"Capacity", size},
      {"State", volume.state},
      {"Host Path", volume.host_path.empty() ? "<none>" : volume.host_path}};
  if (call.on_terminal()) {
    const auto summary = summaries_of(call, {&stub, 1}).front();
    lines.insert(
        lines.begin() + 2,
        {{"Node", summary.node}, {"Size", summary.size}, {"Other Copy", summary.other_copy_in_full}});
  }
  if (const auto& standby = volume.standby) {
    lines.emplace_back("Standby", standby->description);
    lines.emplace_back("Failover", standby->policy.failover
                                       ? "automatic, to a copy that is at most " +
                                             core::format_duration(standby->policy.max_age) + " old"
                                       : "by `nomad volume failover`");
  }
  if (volume.snapshots)
    lines.emplace_back("Snapshots", "kept for " + core::format_duration(volume.snapshots->keep));
  if (!volume.move.empty()) lines.emplace_back("Move", volume.move);
  if (!volume.hold.empty()) lines.emplace_back("Held", "it " + volume.hold);
  if (!volume.failure.empty()) lines.emplace_back("Failure", volume.failure);
  call.out(call.key_values(lines));
  if (call.has("short")) return 0;
  std::vector<Row> modes{{"Access Mode", "Attachment Mode"}};
  for (const auto& capability : volume.capabilities)
    modes.push_back({capability.access_mode, capability.attachment_mode});
  call.out("\nCapabilities\n" + call.table(std::move(modes)));
  if (!volume.constraints.empty()) {
    std::vector<Row> rules{{"Attribute", "Operator", "Value"}};
    for (const auto& rule : volume.constraints)
      rules.push_back({rule.ltarget, rule.operand.empty() ? "=" : rule.operand, rule.rtarget});
    call.out("\nConstraints\n" + call.table(std::move(rules)));
  }
  show_volume_users(call, volume.allocations);
  return 0;
}

void show_host_volumes(const Call& call, const std::vector<HostVolumeStub>& volumes) {
  call.out("Dynamic Host Volumes");
  if (volumes.empty()) return call.out("No dynamic host volumes");
  if (call.on_terminal()) return show_summaries(call, volumes);
  std::vector<Row> rows{{"ID", "Name", "Namespace", "Plugin ID", "Node ID", "Node Pool", "State"}};
  for (const auto& volume : volumes)
    rows.push_back({call.id(volume.id), volume.name, volume.ns,
                    volume.plugin_id.empty() ? "<none>" : volume.plugin_id, call.id(volume.node_id),
                    volume.node_pool, volume.state});
  call.out(call.table(std::move(rows)));
}

core::Result<int> list_claims(Call& call) {
  constexpr std::string_view kFailing = "Error querying volume claims";
  TRY(const auto reply, call.get(kFailing, "/v1/volumes/claims",
                                 {{"job_id", call.text("job")},
                                  {"task_group", call.text("group")},
                                  {"volume_name", call.text("volume-name")}}));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto claims, call.shown<std::vector<ShownClaim>>(kFailing, reply.body.root()));
  if (claims.empty()) return call.out("No volume claims"), 0;
  std::vector<Row> rows{{"ID", "Namespace", "Job ID", "Volume ID", "Volume Name"}};
  for (const auto& claim : claims)
    rows.push_back({call.id(claim.id), claim.ns, claim.job, call.id(claim.volume_id), claim.volume_name});
  call.out(call.table(std::move(rows)));
  return 0;
}

core::Result<int> delete_claim(Call& call) {
  constexpr std::string_view kFailing = "Error deleting volume claim";
  TRY(const auto claims,
      call.read<std::vector<ShownClaim>>(kFailing, "/v1/volumes/claims", {{"prefix", call.word(0)}}));
  if (claims.size() != 1)
    return Error{Errc::not_found, std::string(kFailing) + ": " + core::quoted(call.word(0)) + " names " +
                                      (claims.empty() ? "no claim" : "several claims")};
  const auto& claim = claims.front();
  if (!call.has("y"))
    if (const auto no = unless_confirmed(call.context,
                                         "Are you sure you want to delete the claim of job \"" + claim.job +
                                             "\" on volume \"" + claim.volume_name +
                                             "\"? Its allocations may then get another volume. [y/N]",
                                         "Cancelled"))
      return *no;
  const auto gone = call.api.remove("/v1/volumes/claim/" + path_id(claim.id), inside(claim.ns));
  if (!gone.ok()) return core::within(kFailing, gone.error());
  call.out("Successfully deleted volume claim \"" + claim.id + "\"!");
  return 0;
}

}  // namespace cli
