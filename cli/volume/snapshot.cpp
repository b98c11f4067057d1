// SPDX-License-Identifier: MPL-2.0
// Snapshots of volumes in the storage of a plugin.
#include "cli/call.h"
#include "cli/commands.h"
#include "cli/volume/volume_secrets.h"
#include "core/base/json_members.h"

namespace cli {
namespace {

struct VolumeSnapshot {
  std::string id, external_source_id;
  std::int64_t size = 0, create_seconds = 0;
  bool ready = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &VolumeSnapshot::id);
    visit("ExternalSourceVolumeID", &VolumeSnapshot::external_source_id);
    visit("SizeBytes", &VolumeSnapshot::size);
    visit("CreateTime", &VolumeSnapshot::create_seconds);
    visit("IsReady", &VolumeSnapshot::ready);
  }
};
struct VolumeSnapshots {
  std::vector<VolumeSnapshot> snapshots;
  std::string next_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Snapshots", &VolumeSnapshots::snapshots);
    visit("NextToken", &VolumeSnapshots::next_token);
  }
};

// Ids are shown whole: they are the plugin's, and the other commands take no beginning of one.
core::Result<int> show_volume_snapshots(const Call& call, std::string_view failing, const Reply& reply) {
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<VolumeSnapshots>(failing, reply.body.root()));
  std::vector<Row> rows{{"Snapshot ID", "Volume ID", "Size", "Create Time", "Ready?"}};
  for (const auto& one : all.snapshots) {
    constexpr std::int64_t kSecond = 1'000'000'000;
    const bool known = one.create_seconds > 0 && one.create_seconds < INT64_MAX / kSecond;
    rows.push_back({one.id, one.external_source_id, size_text(static_cast<std::uint64_t>(one.size)),
                    known ? call.time({one.create_seconds * kSecond}) : "", one.ready ? "true" : "false"});
  }
  call.out(all.snapshots.empty() ? "No snapshots" : call.table(std::move(rows)));
  if (!all.next_token.empty()) call.err("Next page token: " + all.next_token);
  return 0;
}

core::Result<int> create_volume_snapshot(Call& call) {
  constexpr std::string_view kFailing = "Error snapshotting volume";
  TRY(const auto parameters, call.pairs("parameter"));
  TRY(const auto secrets, call.pairs("secret"));
  core::json::Writer w;
  core::JsonMembers(w)
      .add("SourceVolumeID", call.word(0))
      .add("Name", call.word(1))
      .add("Parameters", parameters)
      .add("Secrets", secrets);
  TRY(const auto reply, call.put(kFailing, "/v1/volumes/snapshot", "{\"Snapshots\":[" + w.take() + "]}"));
  return show_volume_snapshots(call, kFailing, reply);
}

core::Result<int> list_volume_snapshots(Call& call) {
  constexpr std::string_view kFailing = "Error querying snapshots";
  if (!call.has("plugin"))
    return call.misused("-plugin is required; 'nomad plugin status' lists the plugins");
  TRY(const auto secrets, secrets_header(call));
  Api::Parameters parameters{{"plugin_id", call.text("plugin")}};
  if (call.has("page-token")) parameters.emplace_back("next_token", call.text("page-token"));
  if (const auto size = call.number("per-page", 0); size > 0)
    parameters.emplace_back("per_page", std::to_string(size));
  const auto reply = call.api.get("/v1/volumes/snapshot", std::move(parameters), secrets);
  if (!reply.ok()) return core::within(kFailing, reply.error());
  return show_volume_snapshots(call, kFailing, *reply);
}

core::Result<int> delete_volume_snapshot(Call& call) {
  TRY(auto secrets, secrets_header(call));
  const auto gone =
      call.api.remove("/v1/volumes/snapshot", {{"plugin_id", call.word(0)}, {"snapshot_id", call.word(1)}},
                      std::move(secrets));
  if (!gone.ok()) return core::within("Error deleting snapshot", gone.error());
  call.out("Successfully deleted snapshot \"" + call.word(1) + "\"!");
  return 0;
}

}  // namespace

Commands volume_snapshot_commands() {
  return {{{"volume snapshot create",
            "Takes a snapshot of a volume",
            {"volume", "name"},
            {option("parameter", "key=value", "A parameter for the storage plugin; may be repeated."),
             kVolumeSecret, kVerbose, kJson, kTemplate},
            "Creates a snapshot of a volume through its storage plugin. The plugin receives the volume's "
            "secrets in addition to those of -secret."},
           create_volume_snapshot},
          {{"volume snapshot list",
            "Lists the snapshots in the storage of a plugin",
            {},
            {option("plugin", "plugin", "The storage plugin; required."), kVolumeSecret, kPerPage, kPageToken,
             kVerbose, kJson, kTemplate}},
           list_volume_snapshots},
          {{"volume snapshot delete",
            "Deletes a snapshot from the storage of a plugin",
            {"plugin", "snapshot"},
            {kVolumeSecret}},
           delete_volume_snapshot}};
}

}  // namespace cli
