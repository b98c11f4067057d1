// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/http/transfers.h"

#include "agent/features/volumes/client/volumes_role.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/features/volumes/client/transfers.h"

namespace agent::http {
namespace {

// The asker reads or writes the volume's files, so it must be allowed to mount the volume that way.
core::Result<core::client::snapshots::Permitted> permitted_volume(const Call& asked, bool writes) {
  const std::string name(asked.request().query.get("name").value_or(""));
  if (name.empty() || asked.ns() == "*")
    return core::invalid("the request must name a volume of one namespace");
  if (!asked.asker().free() && !asked.asker().identity->rights.volume(name, !writes))
    return permission_denied(asked.asker(), "a rule for the host volume");
  return core::client::snapshots::Permitted{asked.ns(), name};
}

core::Status stage_on_node(const Call& asked, bool restores_path) {
  TRY(auto permitted, permitted_volume(asked, restores_path));
  TRY(auto body, body_as<core::client::snapshots::StageRequest>(asked));
  stage_at_node(asked, {std::move(permitted), std::move(body), restores_path});
  return core::ok_status();
}

core::Status transfer_on_node(const Call& asked, core::client::volumes::TransferRequest request) {
  TRY(const auto permitted, permitted_volume(asked, request.imports));
  request.ns = permitted.ns;
  request.name = permitted.name;
  with_node(asked, [request](const Call& call, OwnNode& own) {
    auto* const role = client::find_role<client::VolumesRole>(own.node);
    if (role == nullptr) return call.fail({core::Errc::unsupported, "this node has no host volumes"});
    role->volumes().serve_transfer(request, call.request().body, [call](core::Result<core::Bytes> answer) {
      if (!answer.ok()) return call.fail(answer.error());
      auto response = Response::empty(200);
      response.headers.set("Content-Type", "application/octet-stream");
      response.body = std::move(*answer);
      call.send(std::move(response));
    });
  });
  return core::ok_status();
}

}  // namespace

void stage_at_node(const Call& asked, const client::transfer::Stager::Request& request) {
  with_node(asked, [request](const Call& call, OwnNode& own) {
    auto* const role = client::find_role<client::VolumesRole>(own.node);
    if (role == nullptr) return call.fail({core::Errc::unsupported, "this node has no host volumes"});
    role->volumes().serve_staging(request,
                                  [call](const core::Result<core::client::snapshots::Staged>& staged) {
                                    staged.ok() ? call.ok(core::to_json(*staged)) : call.fail(staged.error());
                                  });
  });
}

// An import ends with an undeletion, which needs the right to delete volumes. That right is checked here
// already, before any data is sent. `setuid` needs node:write, since a set-user-id program gives privileges
// on the node.
core::Status import_host_volume(const Call& call) {
  core::client::volumes::TransferRequest request{.imports = true};
  TRY(request.replace, bool_parameter(call.request(), "replace", false));
  TRY(request.setuid, bool_parameter(call.request(), "setuid", false));
  request.job = core::JobId{std::string(call.request().query.get("job").value_or(""))};
  for (const auto right :
       {Right::host_volume_delete, request.setuid ? Right::node_write : Right::host_volume_create})
    if (!may(call.asker(), right, call.ns()))
      return permission_denied(call.asker(), describe(right, call.ns()));
  return transfer_on_node(call, std::move(request));
}

core::Status export_host_volume(const Call& call) {
  TRY(const bool live, bool_parameter(call.request(), "live", false));
  return transfer_on_node(call, {.live = live});
}

core::Status export_trash_entry(const Call& call) {
  const std::string entry(call.request().query.get("entry").value_or(""));
  return entry.empty() ? core::invalid("the request must name an entry of the trash")
                       : transfer_on_node(call, {.entry = entry});
}

core::Status stage_volume_copy(const Call& call) { return stage_on_node(call, false); }

// As an import, it replaces data of the volume.
core::Status restore_volume_path(const Call& call) {
  if (!may(call.asker(), Right::host_volume_delete, call.ns()))
    return permission_denied(call.asker(), describe(Right::host_volume_delete, call.ns()));
  return stage_on_node(call, true);
}

}  // namespace agent::http
