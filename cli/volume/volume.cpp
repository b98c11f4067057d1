// SPDX-License-Identifier: MPL-2.0
// Volumes, and storage plugins (CSI).
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_stub.h"
#include "cli/common/job_file.h"
#include "cli/volume/examples.h"
#include "cli/volume/host_volume.h"
#include "cli/volume/volume_file.h"
#include "cli/volume/volume_secrets.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

struct ShownVolume {
  std::string id, name, ns, external_id, plugin_id, provider, provider_version, access_mode, attachment_mode;
  std::string state, failure;
  bool schedulable = false;
  std::int64_t capacity = 0, controllers_healthy = 0, controllers_expected = 0, nodes_healthy = 0,
               nodes_expected = 0;
  std::optional<core::model::CsiMountOptions> mount_options;
  std::vector<AllocStub> allocations;
  std::map<std::string, core::json::Raw> writers;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ShownVolume::id);
    visit("Name", &ShownVolume::name);
    visit("Namespace", &ShownVolume::ns);
    visit("ExternalID", &ShownVolume::external_id);
    visit("PluginID", &ShownVolume::plugin_id);
    visit("Provider", &ShownVolume::provider);
    visit("ProviderVersion", &ShownVolume::provider_version);
    visit("AccessMode", &ShownVolume::access_mode);
    visit("AttachmentMode", &ShownVolume::attachment_mode);
    visit("State", &ShownVolume::state);
    visit("Failure", &ShownVolume::failure);
    visit("Schedulable", &ShownVolume::schedulable);
    visit("Capacity", &ShownVolume::capacity);
    visit("ControllersHealthy", &ShownVolume::controllers_healthy);
    visit("ControllersExpected", &ShownVolume::controllers_expected);
    visit("NodesHealthy", &ShownVolume::nodes_healthy);
    visit("NodesExpected", &ShownVolume::nodes_expected);
    visit("MountOptions", &ShownVolume::mount_options);
    visit("Allocations", &ShownVolume::allocations);
    visit("WriteAllocs", &ShownVolume::writers);
  }
};

struct ShownPlugin {
  std::string id, provider, version;
  std::int64_t controllers_healthy = 0, controllers_expected = 0, nodes_healthy = 0, nodes_expected = 0;
  std::vector<AllocStub> allocations;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ShownPlugin::id);
    visit("Provider", &ShownPlugin::provider);
    visit("Version", &ShownPlugin::version);
    visit("ControllersHealthy", &ShownPlugin::controllers_healthy);
    visit("ControllersExpected", &ShownPlugin::controllers_expected);
    visit("NodesHealthy", &ShownPlugin::nodes_healthy);
    visit("NodesExpected", &ShownPlugin::nodes_expected);
    visit("Allocations", &ShownPlugin::allocations);
  }
};

std::string truth(bool value) { return value ? "true" : "false"; }

core::Status check_type(const Call& call, bool may_be_host = true) {
  const auto type = call.text("type");
  if (type.empty() || type == "csi" || (may_be_host && type == "host")) return core::ok_status();
  return core::invalid(may_be_host ? "-type must be csi or host" : "-type must be csi");
}

// ---- files ------------------------------------------------------------------------------------------

core::Result<int> init_volume(Call& call) {
  const bool json = call.has("json"), host = call.text("type") == "host";
  const auto path = !call.words.empty() ? call.word(0) : json ? "volume.json" : "volume.hcl";
  TRY(check_type(call));
  const auto example =
      host ? (json ? kHostVolumeJson : kHostVolumeExample) : (json ? kVolumeJson : kVolumeExample);
  TRY(create_file(path, example, "Volume specification '" + path + "'"));
  call.out("Example volume specification written to " + path);
  return 0;
}

struct VolumeRequest {
  std::string id, ns, body;
};
core::Result<AnyVolume> volume_in_file(const Call& call) {
  TRY(const auto text, read_file(call.word(0)));
  auto volume = parse_volume(text, call.word(0) == "-" ? "stdin" : call.word(0));
  if (!volume.ok()) return core::within("Error parsing the volume definition", volume.error());
  return volume;
}

core::Result<VolumeRequest> volume_request(const Call& call, const VolumeFile& volume) {
  if (call.has("id")) return call.misused("-id can be used only with volumes of type host");
  if (volume.id.empty()) return core::invalid("Error parsing the volume definition: it has no id");
  core::json::Writer w;
  w.begin_object();
  w.key("Volumes");
  w.begin_array();
  core::encode(w, volume);
  w.end_array();
  w.end_object();
  return VolumeRequest{volume.id, volume.ns, w.take()};
}

Api::Parameters in_namespace(const Call& call, const std::string& ns) {
  if (ns.empty() || !call.text("namespace").empty()) return {};
  return {{"namespace", ns}};
}

core::Result<int> register_volume(Call& call) {
  TRY(const auto file, volume_in_file(call));
  if (const auto* host = std::get_if<core::model::DynamicHostVolume>(&file))
    return make_host_volume(call, *host, true);
  TRY(const auto request, volume_request(call, std::get<VolumeFile>(file)));
  TRY(call.put("Error registering volume", "/v1/volume/csi/" + path_id(request.id), request.body,
               in_namespace(call, request.ns)));
  call.out("Volume \"" + request.id + "\" registered!");
  return 0;
}

struct CreatedVolumes {
  std::vector<ShownVolume> volumes;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &CreatedVolumes::volumes);
  }
};

core::Result<int> create_volume(Call& call) {
  constexpr std::string_view kFailing = "Error creating volume";
  TRY(const auto file, volume_in_file(call));
  if (const auto* host = std::get_if<core::model::DynamicHostVolume>(&file))
    return make_host_volume(call, *host, false);
  TRY(const auto request, volume_request(call, std::get<VolumeFile>(file)));
  TRY(const auto reply, call.put(kFailing, "/v1/volume/csi/" + path_id(request.id) + "/create", request.body,
                                 in_namespace(call, request.ns)));
  TRY(const auto made, call.shown<CreatedVolumes>(kFailing, reply.body.root()));
  for (const auto& volume : made.volumes)
    call.out("Created external volume " + volume.external_id + " with ID " + volume.id);
  return 0;
}

// ---- changes ----------------------------------------------------------------------------------------

core::Result<int> deregister_volume(Call& call) {
  Api::Parameters parameters;
  if (call.has("force")) parameters.emplace_back("force", "true");
  const auto gone = call.api.remove("/v1/volume/csi/" + path_id(call.word(0)), std::move(parameters));
  if (!gone.ok()) return core::within("Error deregistering volume", gone.error());
  call.out("Successfully deregistered volume \"" + call.word(0) + "\"!");
  return 0;
}

// The beginning of a name does not count, nor less of an ID than tables show.
bool is_host_volume(const Call& call, const std::string& typed) {
  const auto all = host_volumes(call, typed);
  return all.ok() && std::ranges::any_of(*all, [&](const HostVolumeStub& volume) {
           return volume.is_called(typed) || (typed.size() >= kShortId && volume.id.starts_with(typed));
         });
}

// Without -type, a script means the CSI volume if there may be one of that ID, as in Nomad.
core::Result<bool> deletes_host_volume(const Call& call) {
  if (call.has("type")) return call.text("type") == "host";
  if (call.has("secret") || !is_host_volume(call, call.word(0))) return false;
  if (call.has("force") || call.has("purge")) return true;
  const auto csi = call.api.get("/v1/volume/csi/" + path_id(call.word(0)));
  if (!csi.ok())
    return csi.error().code == Errc::not_found || (csi.error().code == Errc::denied && call.on_terminal());
  if (!call.on_terminal()) return false;
  return Error{Errc::conflict, "Both a CSI volume and a host volume are called " +
                                   core::quoted(call.word(0)) + "; choose with -type csi or -type host"};
}

core::Result<int> delete_volume(Call& call) {
  TRY(check_type(call));
  TRY(const bool of_host, deletes_host_volume(call));
  if (of_host) {
    TRY(const auto volume, host_volume_named(call, call.word(0)));
    // Its data is lost, so the beginning of a name is not enough.
    if (volume && (volume->is_called(call.word(0)) || volume->id.starts_with(call.word(0))))
      return delete_host_volume(call, *volume);
    return Error{Errc::not_found, "Error deleting volume: no such volume: " + call.word(0)};
  }
  if (call.has("force")) return call.misused("-force can be used only with volumes of type host");
  if (call.has("purge")) return call.misused("-purge can be used only with volumes of type host");
  TRY(auto secrets, secrets_header(call));
  const auto gone =
      call.api.remove("/v1/volume/csi/" + path_id(call.word(0)) + "/delete", {}, std::move(secrets));
  if (!gone.ok()) return core::within("Error deleting volume", gone.error());
  call.out("Successfully deleted volume \"" + call.word(0) + "\"!");
  return 0;
}

core::Result<int> detach_volume(Call& call) {
  TRY(const auto node, call.resolve("Error detaching volume", kNodes, call.word(1)));
  const auto gone = call.api.remove("/v1/volume/csi/" + path_id(call.word(0)) + "/detach", {{"node", node}});
  if (!gone.ok()) return core::within("Error detaching volume", gone.error());
  call.out("Successfully detached volume \"" + call.word(0) + "\" from node \"" + call.id(node) + "\"!");
  return 0;
}

// ---- status -----------------------------------------------------------------------------------------

// The id that matches exactly, or the only one that was found by prefix; no value: show a list.
template <class T>
std::optional<std::string> only_one(const std::vector<T>& all, const std::string& typed) {
  if (typed.empty()) return std::nullopt;
  for (const auto& one : all)
    if (one.id == typed) return typed;
  return all.size() == 1 ? std::optional(all.front().id) : std::nullopt;
}

std::string mount_text(const std::optional<core::model::CsiMountOptions>& options) {
  if (!options) return "<none>";
  std::string out;
  if (!options->fs_type.empty()) out += "fs_type: " + options->fs_type;
  if (!options->mount_flags.empty()) out += (out.empty() ? "" : " ") + std::string("flags: [REDACTED]");
  return out;
}

void show_allocations(const Call& call, const std::vector<AllocStub>& allocations,
                      const std::map<std::string, core::json::Raw>* writers) {
  if (allocations.empty()) return call.out("\nAllocations\nNo allocations placed");
  std::vector<Row> rows{
      {"ID", "Node ID", "Task Group", "Version", "Desired", "Status", "Created", "Modified"}};
  if (writers != nullptr) rows[0].insert(rows[0].begin() + 2, "Access");
  for (const auto& alloc : allocations) {
    Row row{call.id(alloc.id.text),
            call.id(alloc.node_id),
            alloc.task_group,
            std::to_string(alloc.job_version),
            alloc.desired_status,
            alloc.client_status,
            call.time(alloc.create_time),
            call.time(alloc.modify_time)};
    if (writers != nullptr) row.insert(row.begin() + 2, writers->contains(alloc.id.text) ? "write" : "read");
    rows.push_back(std::move(row));
  }
  call.out("\nAllocations\n" + call.table(std::move(rows)));
}

core::Result<int> show_volume(const Call& call, const std::string& id, const std::string& ns) {
  constexpr std::string_view kFailing = "Error querying volume";
  TRY(const auto reply, call.get(kFailing, "/v1/volume/csi/" + path_id(id), in_namespace(call, ns)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto volume, call.shown<ShownVolume>(kFailing, reply.body.root()));
  std::vector<std::pair<std::string, std::string>> lines{
      {"ID", volume.id},
      {"Name", volume.name},
      {"Type", "csi"},
      {"Namespace", volume.ns},
      {"External ID", volume.external_id},
      {"Plugin ID", volume.plugin_id},
      {"Provider", volume.provider},
      {"Version", volume.provider_version},
      {"Capacity", volume.capacity > 0 ? size_text(static_cast<std::uint64_t>(volume.capacity)) : "<none>"},
      {"Schedulable", truth(volume.schedulable)},
      {"State", volume.state},
      {"Controllers Healthy", std::to_string(volume.controllers_healthy)},
      {"Controllers Expected", std::to_string(volume.controllers_expected)},
      {"Nodes Healthy", std::to_string(volume.nodes_healthy)},
      {"Nodes Expected", std::to_string(volume.nodes_expected)},
      {"Access Mode", volume.access_mode.empty() ? "<none>" : volume.access_mode},
      {"Attachment Mode", volume.attachment_mode.empty() ? "<none>" : volume.attachment_mode},
      {"Mount Options", mount_text(volume.mount_options)}};
  if (!volume.failure.empty()) lines.emplace_back("Failure", volume.failure);
  call.out(call.key_values(lines));
  if (!call.has("short")) show_allocations(call, volume.allocations, &volume.writers);
  return 0;
}

core::Result<int> host_volume_status(const Call& call) {
  if (!call.words.empty()) {
    TRY(const auto volume, host_volume_named(call, call.word(0)));
    if (volume) return show_host_volume(call, *volume);
    return Error{Errc::not_found, "No volumes with prefix or ID " + core::quoted(call.word(0)) + " found"};
  }
  Api::Parameters parameters{{"type", "host"}};
  if (call.has("node")) parameters.emplace_back("node_id", call.text("node"));
  if (call.has("node-pool")) parameters.emplace_back("node_pool", call.text("node-pool"));
  constexpr std::string_view kFailing = "Error querying volumes";
  TRY(const auto reply, call.get(kFailing, "/v1/volumes", std::move(parameters)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto volumes, call.shown<std::vector<HostVolumeStub>>(kFailing, reply.body.root()));
  show_host_volumes(call, volumes);
  return 0;
}

void show_csi_volumes(const Call& call, const std::vector<ShownVolume>& all) {
  call.out("Container Storage Interface");
  if (all.empty()) return call.out("No CSI volumes");
  std::vector<Row> rows{{"ID", "Name", "Namespace", "Plugin ID", "Schedulable", "Access Mode"}};
  for (const auto& volume : all)
    rows.push_back(
        {volume.id, volume.name, volume.ns, volume.plugin_id, truth(volume.schedulable), volume.access_mode});
  call.out(call.table(std::move(rows)));
}

core::Result<int> volume_status(Call& call) {
  constexpr std::string_view kFailing = "Error querying volumes";
  TRY(check_type(call));
  if (call.text("type") == "host") return host_volume_status(call);
  Api::Parameters parameters{{"type", "csi"}};
  if (!call.words.empty()) parameters.emplace_back("prefix", call.word(0));
  if (call.has("plugin_id")) parameters.emplace_back("plugin_id", call.text("plugin_id"));
  if (call.has("node")) parameters.emplace_back("node_id", call.text("node"));
  const bool both = call.text("type").empty(), for_people = call.on_terminal() && !call.as_data();
  auto listed = call.get(kFailing, "/v1/volumes", std::move(parameters));
  if (!listed.ok() && listed.error().code == Errc::denied && both && (for_people || !call.words.empty()))
    return host_volume_status(call);
  TRY(const auto reply, std::move(listed));
  TRY(const auto all, call.shown<std::vector<ShownVolume>>(kFailing, reply.body.root()));
  // A whole name counts before the beginning of another, and most clusters have no CSI volumes to list.
  if (both && for_people && !call.has("plugin_id") &&
      std::ranges::count(all, call.word(0), &ShownVolume::id) == 0 &&
      (all.empty() || (!call.words.empty() && is_host_volume(call, call.word(0)))))
    return host_volume_status(call);
  if (const auto one = only_one(all, call.word(0)))
    for (const auto& volume : all)
      if (volume.id == *one) return show_volume(call, *one, volume.ns);
  if (!call.words.empty() && all.empty()) {
    if (both) return host_volume_status(call);
    return Error{Errc::not_found, "No volumes with prefix or ID " + core::quoted(call.word(0)) + " found"};
  }
  if (call.as_data()) return call.show_data(reply.body.root());
  show_csi_volumes(call, all);
  if (!both || !call.words.empty()) return 0;
  call.out("");
  return host_volume_status(call);
}

core::Result<int> show_plugin(const Call& call, const std::string& id) {
  constexpr std::string_view kFailing = "Error querying plugin";
  TRY(const auto reply, call.get(kFailing, "/v1/plugin/csi/" + path_id(id)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto plugin, call.shown<ShownPlugin>(kFailing, reply.body.root()));
  call.out(call.key_values({{"ID", plugin.id},
                            {"Provider", plugin.provider},
                            {"Version", plugin.version},
                            {"Controllers Healthy", std::to_string(plugin.controllers_healthy)},
                            {"Controllers Expected", std::to_string(plugin.controllers_expected)},
                            {"Nodes Healthy", std::to_string(plugin.nodes_healthy)},
                            {"Nodes Expected", std::to_string(plugin.nodes_expected)}}));
  if (!call.has("short")) show_allocations(call, plugin.allocations, nullptr);
  return 0;
}

core::Result<int> plugin_status(Call& call) {
  constexpr std::string_view kFailing = "Error querying plugins";
  TRY(check_type(call, false));
  TRY(const auto reply, call.get(kFailing, "/v1/plugins", {{"type", "csi"}, {"prefix", call.word(0)}}));
  TRY(const auto all, call.shown<std::vector<ShownPlugin>>(kFailing, reply.body.root()));
  if (const auto one = only_one(all, call.word(0))) return show_plugin(call, *one);
  if (!call.words.empty() && all.empty())
    return Error{Errc::not_found, "No plugins with prefix or ID " + core::quoted(call.word(0)) + " found"};
  if (call.as_data()) return call.show_data(reply.body.root());
  call.out("Container Storage Interface");
  if (all.empty()) return call.out("No CSI plugins"), 0;
  std::vector<Row> rows{{"ID", "Provider", "Controllers Healthy/Expected", "Nodes Healthy/Expected"}};
  const auto part = [](std::int64_t healthy, std::int64_t all_of_them) {
    return std::to_string(healthy) + "/" + std::to_string(all_of_them);
  };
  for (const auto& plugin : all)
    rows.push_back({plugin.id, plugin.provider, part(plugin.controllers_healthy, plugin.controllers_expected),
                    part(plugin.nodes_healthy, plugin.nodes_expected)});
  call.out(call.table(std::move(rows)));
  return 0;
}

constexpr Flag kPluginType = option("type", "type", "The type of volume: \"csi\" (the default).");
constexpr Flag kVolumeDetach = flag("detach", "Do not print the state of a host volume.");
constexpr Flag kVolumeId =
    option("id", "volume", "Update the host volume with this ID instead of creating a volume.");
constexpr Flag kNoVolumePolicies = unused("policy-override", "", "this release has no Sentinel policies");
constexpr Flag kVolumeShort = flag("short", "Do not list the allocations.");

}  // namespace

void show_volume_users(const Call& call, const std::vector<AllocStub>& allocations) {
  show_allocations(call, allocations, nullptr);
}

Commands volume_commands() {
  return {
      {{"volume init",
        "Writes an example volume file",
        {"[file]"},
        {option("type", "type", "The type of volume: \"csi\" (the default) or \"host\"."),
         flag("json", "Write the example as JSON, to volume.json.")},
        "Writes an example of a volume specification, volume.hcl unless another name is given.",
        {},
        {},
        Asks::no_agent},
       init_volume},
      {{"volume register",
        "Registers a volume that exists",
        {"file"},
        {kVolumeId, kVolumeDetach, kVerbose, kNoVolumePolicies},
        "Registers a volume that exists in the storage of a plugin, or a directory of a node, so that jobs "
        "can "
        "use it; or updates one that is registered. The file is HCL or JSON; '-' reads standard input."},
       register_volume},
      {{"volume create",
        "Creates a volume",
        {"file"},
        {kVolumeId, kVolumeDetach, kVerbose, kNoVolumePolicies},
        "Creates a volume in the storage of a plugin or on a node, and registers it. The file is HCL or "
        "JSON; "
        "'-' reads standard input."},
       create_volume},
      {{"volume deregister",
        "Deregisters a volume",
        {"volume"},
        {flag("force", "Deregister the volume even if terminal allocations still claim it.")},
        "Removes an unused volume of a storage plugin from the cluster. The volume and its data stay in the "
        "storage system."},
       deregister_volume},
      {{"volume delete",
        "Deletes a volume",
        {"volume"},
        {option("type", "type", "\"csi\" or \"host\", if both have a volume of this name."), kVolumeSecret,
         flag("force", "Delete a host volume even if its node is down. The data stays on the node."),
         flag("purge", "Delete a host volume's data at once, instead of moving it to the trash.")},
        "Deletes an unused volume with its data, and removes it from the cluster."},
       delete_volume},
      {{"volume detach",
        "Detaches a volume from a node",
        {"volume", "node"},
        {},
        "Detaches a volume of a storage plugin from a node where no allocation uses it any more. Use this "
        "command only if the volume was not detached automatically."},
       detach_volume},
      {{"volume status",
        "Lists volumes, or shows one",
        {"[volume]"},
        {option("type", "type", "Only volumes of this type, \"csi\" or \"host\"."), kVolumeShort,
         option("plugin_id", "plugin", "Only volumes of this storage plugin."),
         option("node", "node", "Only volumes that are on this node, or claimed there."),
         option("node-pool", "pool", "Only host volumes in this node pool."), kVerbose, kJson, kTemplate}},
       volume_status},
      {{"volume claim list",
        "Lists the claims of jobs on host volumes",
        {},
        {option("job", "job", "Only claims of this job."),
         option("group", "group", "Only claims of this group."),
         option("volume-name", "name", "Only claims on volumes of this name."), kVerbose, kJson, kTemplate},
        "Lists the claims on sticky host volumes. A claim gives a replacement allocation the same volume as "
        "the allocation that it replaces."},
       list_claims},
      {{"volume claim delete",
        "Deletes a claim on a host volume",
        {"claim"},
        {flag("y", "Do not ask for confirmation."), kVerbose},
        "Deletes a task group's claim on a sticky host volume. The next allocation may then get another "
        "volume with the same name."},
       delete_claim},
      {{"plugin status",
        "Lists storage plugins, or shows one",
        {"[plugin]"},
        {kPluginType, kVolumeShort, kVerbose, kJson, kTemplate}},
       plugin_status}};
}

}  // namespace cli
