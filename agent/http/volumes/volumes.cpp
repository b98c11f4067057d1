// SPDX-License-Identifier: MPL-2.0
// Volumes of storage plugins (CSI), and the plugins. A request that needs the controller is answered once the
// controller has finished or failed.

#include <algorithm>
#include <format>
#include <optional>
#include <utility>

#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "agent/http/volumes/controller_requests.h"
#include "core/base/calls.h"
#include "core/base/text/integer.h"
#include "core/base/text/join.h"
#include "core/model/access/variable.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/commands/csi_registration.h"
#include "core/server/commands/csi_work.h"
#include "core/server/queries/view_answers.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

namespace model = core::model;
using core::Errc;
using core::Error;
using core::server::CsiOperation;
using core::server::QueryAnswer;

struct VolumeBody : model::CsiVolume {
  Secrets secrets;
  template <class Visit>
  static void fields(Visit&& visit) {
    CsiVolume::fields(visit);
    visit("Secrets", &VolumeBody::secrets);
  }
};
struct VolumesBody {
  std::vector<VolumeBody> volumes;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &VolumesBody::volumes);
  }
};
// The members of a volume that are read while its controller works.
struct Progress {
  model::CsiVolumeState state = model::CsiVolumeState::ready;
  std::string failure;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("State", &Progress::state);
    visit("Failure", &Progress::failure);
  }
};

bool is_under_way(model::CsiVolumeState state) {
  return state == model::CsiVolumeState::creating || state == model::CsiVolumeState::validating ||
         state == model::CsiVolumeState::deleting;
}

// Called with the volume's JSON once no controller is working on it; null if the volume is gone.
using Settled = std::function<void(const core::Result<QueryAnswer>&)>;
void await_controller(const Call& call, const std::string& ns, const std::string& id, core::Instant until,
                      core::Index seen, Settled then) {
  core::server::Query query{
      .request = cs::GetCsiVolume{id}, .ns = ns, .min_index = seen.value, .wait = kLookAfter};
  call.gateway().query(std::move(query), [=](const core::Result<QueryAnswer>& answer) {
    if (!answer.ok() || !answer->json) return then(answer);
    const auto now = core::from_json<Progress>(*answer->json);
    if (!now.ok() || !is_under_way(now->state)) return then(answer);
    if (call.api().streams.loop.now() >= until)
      return then(Error{Errc::timeout, "the CSI controller plugin has not responded yet: volume " + id +
                                           " is still " + std::string(core::to_word(now->state))});
    await_controller(call, ns, id, until, answer->index, then);
  });
}

using VolumeBefore = core::server::CsiVolumeBefore;
struct Controllers {
  std::int64_t healthy = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ControllersHealthy", &Controllers::healthy);
  }
};

// `plugin`: empty for that of the stored volume. A failure is answered to the client.
void read_before(const Call& call, const VolumeName& volume, const std::string& plugin,
                 const std::function<void(VolumeBefore)>& then) {
  const auto with_volume = [=](const std::optional<model::CsiVolume>& stored) {
    core::server::Query query{cs::GetCsiPlugin{plugin.empty() && stored ? stored->plugin_id : plugin}};
    call.gateway().query(std::move(query), [=](const core::Result<QueryAnswer>& found) {
      if (!found.ok()) return call.fail(found.error());
      const auto controllers = core::from_json<Controllers>(found->json ? *found->json : "{}");
      const bool healthy = controllers.ok() && controllers->healthy > 0;
      read_secrets(call, volume, [=](Secrets secrets) { then({stored, std::move(secrets), healthy}); });
    });
  };
  core::server::Query query{
      cs::GetRecord{model::RecordKind::csi_volume, model::csi_key(volume.ns, volume.id).name}};
  call.gateway().query(std::move(query), [call, with_volume](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    if (!found->json) return with_volume(std::nullopt);
    const auto stored = core::from_json<model::CsiVolume>(*found->json);
    stored.ok() ? with_volume(*stored) : call.fail(stored.error());
  });
}

// ---- register and create -------------------------------------------------------------------------

using core::server::CsiRegistration;

CsiRegistration::Input settled_volume(const core::Result<QueryAnswer>& answer) {
  if (!answer.ok()) return answer.error();
  CsiRegistration::Settled settled;
  if (answer->json) settled.json = *answer->json;
  const auto progress = core::from_json<Progress>(settled.json.value_or("{}"));
  if (progress.ok() && progress->state == model::CsiVolumeState::failed) settled.failure = progress->failure;
  return {settled};
}

void carry_out(const Call& call, const std::shared_ptr<CsiRegistration>& registration,
               CsiRegistration::Output request) {
  const auto next = [call, registration](const CsiRegistration::Input& response) {
    carry_out(call, registration, registration->step(response));
  };
  const auto name = [&] { return VolumeName{registration->current().ns, registration->current().id}; };
  const auto stored = [next] { next({core::Unit{}}); };
  std::visit(
      core::Overloaded{
          [&](CsiRegistration::ReadVolume&) {
            read_before(call, name(), registration->current().plugin_id,
                        [next](VolumeBefore before) { next({std::move(before)}); });
          },
          [&](CsiRegistration::StoreSecrets& store) { keep_secrets(call, name(), store.secrets, stored); },
          [&](CsiRegistration::RestoreSecrets& store) {
            restore_secrets(call, name(), store.secrets, stored);
          },
          [&](core::server::ChangeCsiVolume& command) {
            call.submit(std::move(command), [next](const core::Result<core::server::Answer>& done) {
              done.ok() ? next({done->index}) : next(done.error());
            });
          },
          [&](CsiRegistration::AwaitController&) {
            await_controller(
                call, name().ns, name().id, controller_deadline(call), {},
                [next](const core::Result<QueryAnswer>& answer) { next(settled_volume(answer)); });
          },
          [&](CsiRegistration::Finished& end) {
            if (!end.volumes.ok()) return call.fail(end.volumes.error());
            call.ok(std::format(R"({{"Volumes":[{}],"Warnings":"","Index":{}}})",
                                core::join(*end.volumes, ","), end.index.value),
                    end.index);
          },
      },
      request);
}

core::Result<std::vector<VolumeBody>> volumes_in(const Call& call) {
  TRY(const auto document, call.body());
  VolumesBody body;
  TRY(core::decode(document.root(), body));
  if (body.volumes.empty()) return core::invalid("missing volume: expected {\"Volumes\": [...]}");
  for (auto& volume : body.volumes) {
    if (volume.id.empty() && body.volumes.size() == 1) volume.id = call.id();
    if (volume.ns.empty() || volume.ns == "default") volume.ns = call.ns();
    if (volume.ns == "*") return core::invalid("a volume needs a specific namespace, not \"*\"");
    volume.state = {};
    volume.claims.clear();
  }
  return std::move(body.volumes);
}

void enrol(const Call& call, bool create) {
  auto volumes = volumes_in(call);
  if (!volumes.ok()) return call.fail(volumes.error());
  std::vector<CsiRegistration::Volume> wanted;
  for (const auto& volume : *volumes) {
    wanted.push_back({volume, volume.secrets});
    if (!call.permits(volume.ns)) return;
    if (const auto fits = model::validate(volume, create); !fits.ok()) return call.fail(fits.error());
  }
  carry_out(call, std::make_shared<CsiRegistration>(std::move(wanted), create),
            CsiRegistration::ReadVolume{});
}

core::server::ChangeCsiVolume csi_command(const Call& call, CsiOperation operation) {
  core::server::ChangeCsiVolume command;
  command.operation = operation;
  command.volume.ns = call.ns();
  command.volume.id = call.id();
  return command;
}

// `refuse` answers the client if the volume is not deleted.
void remove_from_storage(const Call& call, const std::function<void(const Error&)>& refuse) {
  call.submit(csi_command(call, CsiOperation::remove), [call, refuse](
                                                           const core::Result<core::server::Answer>& asked) {
    if (!asked.ok()) return refuse(asked.error());
    await_controller(
        call, call.ns(), call.id(), controller_deadline(call), {},
        [call, refuse, index = asked->index](const core::Result<QueryAnswer>& settled) {
          if (!settled.ok()) return call.fail(settled.error());
          if (!settled->json)
            return forget_secrets(call, {call.ns(), call.id()}, [call, index] { call.ok_empty(index); });
          const auto now = core::from_json<Progress>(*settled->json);
          refuse({Errc::rejected, "volume " + call.id() +
                                      " was not deleted: " + (now.ok() ? now->failure : now.error().detail)});
        });
  });
}

// Whether the leader would ask the controller to delete it.
bool is_deletable(const VolumeBefore& before) {
  const auto& stored = before.stored;
  return stored && before.has_controller && stored->state != model::CsiVolumeState::creating &&
         std::all_of(stored->claims.begin(), stored->claims.end(),
                     [](const auto& claim) { return claim.second.state == model::CsiClaimState::failed; });
}

// There are only plugins of type "csi". For "host" the list is empty.
bool is_csi(const Call& call, std::string_view what) {
  const auto type = call.request().query.get("type").value_or("");
  if (type == "csi") return true;
  if (type.empty() || type == "host")
    call.ok("[]", core::Index{1});
  else
    call.fail(404, "no " + std::string(what) + " of type " + core::quoted(type));
  return false;
}

void list_host_volumes(const Call& call) {
  const auto& parameters = call.request().query;
  call.read(cs::ListHostVolumes{.node = std::string(parameters.get("node_id").value_or("")),
                                .node_pool = std::string(parameters.get("node_pool").value_or(""))},
            "");
}

}  // namespace

bool lists_host_volumes(const Call& call) { return call.request().query.get("type") == "host"; }

core::Status list_volumes(const Call& call) {
  if (lists_host_volumes(call)) {
    list_host_volumes(call);
    return core::ok_status();
  }
  const auto parameter = [&](const char* name) {
    return std::string(call.request().query.get(name).value_or(""));
  };
  TRY(auto query,
      call.query(cs::ListCsiVolumes{.plugin = parameter("plugin_id"), .node = parameter("node_id")}));
  if (is_csi(call, "volumes")) call.read(std::move(query), "");
  return core::ok_status();
}

void read_volume(const Call& call) { call.read(cs::GetCsiVolume{call.id()}, "volume not found"); }
void register_volume(const Call& call) { enrol(call, false); }
void create_volume(const Call& call) { enrol(call, true); }

core::Status deregister_volume(const Call& call) {
  TRY(const auto force, bool_parameter(call.request(), "force", false));
  auto command = csi_command(call, CsiOperation::deregister);
  command.force = force;
  call.submit(std::move(command), [call](const core::Result<core::server::Answer>& done) {
    if (!done.ok()) return call.fail(done.error());
    forget_secrets(call, {call.ns(), call.id()}, [call, index = done->index] { call.ok_empty(index); });
  });
  return core::ok_status();
}

// The request's secrets are added to the stored ones only while the controller works.
core::Status delete_volume(const Call& call) {
  TRY(const auto given, secrets_in_header(call));
  const auto refuse = [call](const Error& why) { call.fail(why); };
  if (given.empty()) {
    remove_from_storage(call, refuse);
    return core::ok_status();
  }
  const VolumeName volume{call.ns(), call.id()};
  read_before(call, volume, "", [call, volume, refuse, given = given](const VolumeBefore& before) {
    if (!is_deletable(before)) return remove_from_storage(call, refuse);
    auto all = given;
    all.insert(before.secrets.begin(), before.secrets.end());
    keep_secrets(call, volume, std::move(all), [call, volume, stored = before.secrets] {
      remove_from_storage(call, [call, volume, stored](const Error& why) {
        restore_secrets(call, volume, stored, [call, why] { call.fail(why); });
      });
    });
  });
  return core::ok_status();
}

void detach_volume(const Call& call) {
  const auto node = call.request().query.get("node").value_or("");
  if (node.empty()) return call.fail(400, "detach requires node ID");
  auto command = csi_command(call, CsiOperation::detach);
  command.node.text = node;
  call.submit(std::move(command), [call](const core::Result<core::server::Answer>& done) {
    done.ok() ? call.ok_empty(done->index) : call.fail(done.error());
  });
}

// ---- volumes in the storage, registered or not ------------------------------------------------------

namespace {

struct ExternalVolumes {
  std::vector<core::server::CsiListed> volumes;
  std::string next_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &ExternalVolumes::volumes);
    visit("NextToken", &ExternalVolumes::next_token);
  }
};

}  // namespace

core::Status list_external_volumes(const Call& call) {
  TRY(auto requested, listing_command(call, core::server::CsiVerb::list));
  ask_controller(call, std::move(requested), {}, [call](core::server::CsiListing listing, core::Index index) {
    call.ok(core::to_json(ExternalVolumes{std::move(listing.volumes), std::move(listing.next_token)}), index);
  });
  return core::ok_status();
}

core::Status list_plugins(const Call& call) {
  TRY(auto query, call.query(cs::ListCsiPlugins{}));
  if (is_csi(call, "plugins")) call.read(std::move(query), "");
  return core::ok_status();
}

// Shows the plugin's allocations only in namespaces whose jobs the asker may read.
void read_plugin(const Call& call) {
  cs::GetCsiPlugin request{call.id()};
  if (!call.asker().free())
    request.namespaces = call.names_with(model::RecordKind::name_space, Right::read_job);
  call.read(std::move(request), "plugin not found");
}

}  // namespace agent::http
