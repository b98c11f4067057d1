// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command. A request that needs the volume's node is answered once the node has
// done its work or failed.
#include <chrono>
#include <utility>

#include "agent/features/volumes/http/handlers.h"
#include "agent/http/streams.h"
#include "core/base/text/join.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/model/job/resources/backup_policy.h"
#include "core/model/volume/dynamic_host_volume.h"
#include "core/server/queries/view_answers.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

namespace model = core::model;
using core::Errc;
using core::Error;
using core::server::HostVolumeOperation;
using core::server::QueryAnswer;

// kNodeWait exceeds the timeout of a volume plugin, which is one minute.
constexpr core::Duration kNodeWait = std::chrono::minutes(2), kLookAgain = std::chrono::seconds(30);

// The members of a volume that an API client may set.
struct WantedVolume : model::DynamicHostVolume {
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &WantedVolume::id);
    visit("Name", &WantedVolume::name);
    visit("Namespace", &WantedVolume::ns);
    visit("PluginID", &WantedVolume::plugin_id);
    visit("NodePool", &WantedVolume::node_pool);
    visit("NodeID", &WantedVolume::node);
    visit("Constraints", &WantedVolume::constraints);
    visit("RequestedCapacityMinBytes", &WantedVolume::capacity_min);
    visit("RequestedCapacityMaxBytes", &WantedVolume::capacity_max);
    visit("CapacityBytes", &WantedVolume::capacity);
    visit("RequestedCapabilities", &WantedVolume::capabilities);
    visit("Parameters", &WantedVolume::parameters);
    visit("HostPath", &WantedVolume::host_path);
    visit("Backup", &WantedVolume::backup);
    visit("Standby", &WantedVolume::standby);
    visit("Snapshots", &WantedVolume::snapshots);
  }
};
struct WantedBody {
  std::optional<WantedVolume> volume;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volume", &WantedBody::volume);
  }
};
// The members of a volume that are read while its node works.
struct HostProgress {
  std::string state, failure;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("State", &HostProgress::state);
    visit("Failure", &HostProgress::failure);
  }
};

core::server::ChangeHostVolume host_volume_command(HostVolumeOperation what, const std::string& ns,
                                                   const std::string& id) {
  core::server::ChangeHostVolume out;
  out.operation = what;
  out.volume.ns = ns;
  out.volume.id = id;
  return out;
}

// Called with the volume's JSON, or null if it is gone, once its node is done. An error tells what the node
// could not do.
using HostSettled = std::function<void(const core::Result<QueryAnswer>&)>;
struct Waiting {
  Call call;
  core::server::ChangeHostVolume request;
  core::Instant until;
  HostSettled then;
};

void await_node(const std::shared_ptr<const Waiting>& waiting, core::Index seen) {
  core::server::Query query{.request = cs::GetHostVolume{waiting->request.volume.id},
                            .ns = waiting->request.volume.ns,
                            .min_index = seen.value,
                            .wait = kLookAgain};
  waiting->call.gateway().query(std::move(query), [waiting](const core::Result<QueryAnswer>& answer) {
    if (!answer.ok() || !answer->json) return waiting->then(answer);
    const auto now = core::from_json<HostProgress>(*answer->json);
    if (!now.ok()) return waiting->then(now.error());
    const auto& volume = waiting->request.volume;
    if (!now->failure.empty())
      return waiting->then(Error{Errc::rejected, "volume " + volume.id + ": " + now->failure});
    const bool deletes = waiting->request.operation == HostVolumeOperation::remove;
    if (!deletes && now->state != "pending") return waiting->then(answer);
    if (waiting->call.api().streams.loop.now() < waiting->until) return await_node(waiting, answer->index);
    waiting->then(Error{Errc::timeout, "the node has not answered yet: `nomad volume status " + volume.id +
                                           "` shows when the volume is " + (deletes ? "gone" : "ready")});
  });
}

// Submits the command, and waits for the node. An error of the command itself is answered at once. If a
// concurrent creation of a volume with the same name took the chosen node, the command is retried up to
// `tries` times, since another node may fit.
using NodeDone = std::function<void(const core::server::Answer&, const core::Result<QueryAnswer>&)>;
void ask_node(const Call& call, core::server::ChangeHostVolume request, NodeDone then, unsigned tries = 5) {
  auto command = request;
  call.submit(std::move(command), [=](const core::Result<core::server::Answer>& done) {
    const bool free = request.operation == HostVolumeOperation::create && request.volume.node.empty();
    if (!done.ok() && done.error().code == Errc::conflict && free && tries > 0)
      return ask_node(call, request, then, tries - 1);
    if (!done.ok()) return call.fail(done.error());
    const auto settled = [then, done = *done](const core::Result<QueryAnswer>& answer) {
      then(done, answer);
    };
    await_node(std::make_shared<const Waiting>(
                   Waiting{call, request, call.api().streams.loop.now() + kNodeWait, settled}),
               {});
  });
}

core::Result<WantedVolume> volume_in(const Call& call) {
  TRY(const auto document, call.body());
  WantedBody body;
  TRY(core::decode(document.root(), body));
  if (!body.volume) return core::invalid("missing volume: expected {\"Volume\": {...}}");
  auto& volume = *body.volume;
  if (volume.ns.empty() || volume.ns == "default") volume.ns = call.ns();
  if (volume.ns == "*") return core::invalid("a volume needs a specific namespace, not \"*\"");
  return std::move(volume);
}

// Checks the policy of a volume that the asker creates or changes, and notes whether it is an operator's.
core::Status settle_backup_policy(const Call& call, const std::string& ns,
                                  core::model::BackupPolicy& policy) {
  policy.by_operator = may(call.asker(), Right::host_volume_register, ns);
  if ((!policy.command.empty() || !policy.restore_command.empty()) &&
      !may(call.asker(), Right::alloc_exec, ns))
    return permission_denied(call.asker(), "alloc-exec, for the commands of a backup block");
  return core::model::validate(policy, false);
}

void make_host_volume(const Call& call, HostVolumeOperation what) {
  auto wanted = volume_in(call);
  if (!wanted.ok()) return call.fail(wanted.error());
  if (!call.permits(wanted->ns)) return;
  if (const auto fit =
          wanted->backup ? settle_backup_policy(call, wanted->ns, *wanted->backup) : core::ok_status();
      !fit.ok())
    return call.fail(fit.error());
  core::server::ChangeHostVolume request;
  request.volume = std::move(*wanted);
  const bool fresh = request.volume.id.empty();
  request.operation = fresh ? what : HostVolumeOperation::change;
  if (fresh) request.volume.id = net::secure::random_uuid();
  ask_node(call, request,
           [call, request, fresh](const core::server::Answer& done, const core::Result<QueryAnswer>& answer) {
             const auto index = done.index;
             const auto warning = core::to_json(core::join(done.warnings, "; "));
             if (answer.ok() && !answer->json)
               return call.fail(500, "the host volume was deleted while the request was in progress");
             if (answer.ok())
               return call.ok("{\"Volume\":" + *answer->json + ",\"Warnings\":" + warning +
                                  ",\"Index\":" + core::to_string(index) + "}",
                              index);
             if (!fresh || answer.error().code != Errc::rejected) return call.fail(answer.error());
             // The node could not create the new volume, so its record is removed.
             call.submit(
                 host_volume_command(HostVolumeOperation::remove, request.volume.ns, request.volume.id),
                 [call, name = request.volume.name,
                  why = answer.error()](const core::Result<core::server::Answer>&) {
                   call.fail(core::within("cannot create volume " + core::quoted(name), why));
                 });
           });
}

}  // namespace

void read_host_volume(const Call& call) { call.read(cs::GetHostVolume{call.id()}, "volume not found"); }

void create_host_volume(const Call& call) { make_host_volume(call, HostVolumeOperation::create); }

void register_host_volume(const Call& call) { make_host_volume(call, HostVolumeOperation::enroll); }

core::Status delete_host_volume(const Call& call) {
  TRY(const auto force, bool_parameter(call.request(), "force", false));
  auto request = host_volume_command(HostVolumeOperation::remove, call.ns(), call.id());
  request.force = force;
  TRY(request.volume.purge, bool_parameter(call.request(), "purge", false));
  ask_node(call, std::move(request),
           [call](const core::server::Answer& done, const core::Result<QueryAnswer>& answer) {
             answer.ok() ? call.ok_empty(done.index)
                         : call.fail(core::within("the host volume was not deleted", answer.error()));
           });
  return core::ok_status();
}

void list_volume_claims(const Call& call) {
  const auto parameter = [&](const char* name) {
    return std::string(call.request().query.get(name).value_or(""));
  };
  call.read(core::server::ListVolumeClaims{.job = parameter("job_id"),
                                           .task_group = parameter("task_group"),
                                           .volume_name = parameter("volume_name")},
            "");
}

void delete_volume_claim(const Call& call) {
  call.submit(host_volume_command(HostVolumeOperation::give_back, call.ns(), call.id()),
              [call](const core::Result<core::server::Answer>& done) {
                done.ok() ? call.ok_empty(done->index) : call.fail(done.error());
              });
}

}  // namespace agent::http
