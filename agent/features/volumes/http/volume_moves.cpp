// SPDX-License-Identifier: MPL-2.0
// Moves of host volumes: their start, cancellation and progress.
#include "agent/features/volumes/http/handlers.h"
#include "agent/http/node/nodes.h"
#include "agent/http/request_body.h"
#include "core/base/json_members.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

struct MoveRequest {
  core::NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &MoveRequest::node);
  }
};

// A move creates a volume on one node, and deletes it on another.
bool may_move(const Call& call) {
  if (may(call.asker(), Right::host_volume_delete, call.ns())) return true;
  call.fail(permission_denied(call.asker(), describe(Right::host_volume_delete, call.ns())));
  return false;
}

// A conflict means that the standby has reported at the same moment.
void submit_failover(const Call& call, const cs::FailOverVolume& command, unsigned tries = 5) {
  call.submit(command, [=](const core::Result<cs::Answer>& done) {
    if (!done.ok() && done.error().code == core::Errc::conflict && tries > 0)
      return submit_failover(call, command, tries - 1);
    if (!done.ok()) return call.fail(done.error());
    core::json::Writer w;
    core::JsonMembers(w)
        .add("FailoverID", command.id)
        .add("Warnings", done->warnings)
        .add("Index", done->index);
    call.ok(w.take(), done->index);
  });
}

}  // namespace

core::Status move_host_volume(const Call& call) {
  TRY(const auto request, call.request().body.empty() ? MoveRequest{} : body_as<MoveRequest>(call));
  if (!may_move(call)) return core::ok_status();
  const auto id = net::secure::random_uuid();
  call.submit(
      cs::MoveVolume{call.ns(), call.id(), id, request.node},
      [call, id](const core::Result<cs::Answer>& done) {
        if (!done.ok()) return call.fail(done.error());
        core::json::Writer w;
        core::JsonMembers(w).add("MoveID", id).add("Warnings", done->warnings).add("Index", done->index);
        call.ok(w.take(), done->index);
      });
  return core::ok_status();
}

core::Status drain_with_volumes(const Call& call) {
  TRY(auto body, body_as<DrainBody>(call));
  if (!body.drain) return core::invalid("DrainSpec is missing: volumes are moved only by a drain");
  call.write(core::server::DrainWithVolumes{core::NodeId{call.id()}, *body.drain, std::move(body.meta)},
             node_answer);
  return core::ok_status();
}

void fail_over_host_volume(const Call& call) {
  const auto force = bool_parameter(call.request(), "force", false);
  if (!force.ok()) return call.fail(force.error());
  if (may_move(call))
    submit_failover(
        call, {.ns = call.ns(), .volume = call.id(), .id = net::secure::random_uuid(), .force = *force});
}

void cancel_volume_move(const Call& call) {
  if (!may_move(call)) return;
  call.submit(cs::CancelVolumeMove{call.ns(), call.id()}, [call](const core::Result<cs::Answer>& done) {
    done.ok() ? call.ok_empty(done->index) : call.fail(done.error());
  });
}

void read_volume_move(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const auto move = core::model::find_volume_move(**view, call.ns(), call.id());
    move ? call.ok(core::to_json(*move)) : call.fail(404, "move not found");
  });
}

void list_volume_moves(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    core::json::Writer w;
    w.begin_array();
    core::model::each_volume_move(**view, [&](const core::model::VolumeMove& move, core::Index) {
      if (call.ns() == "*" ? may(call.asker(), Right::host_volume_read, move.ns) : call.ns() == move.ns)
        core::encode(w, move);
    });
    w.end_array();
    call.ok(w.take());
  });
}

}  // namespace agent::http
