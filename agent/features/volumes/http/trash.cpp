// SPDX-License-Identifier: MPL-2.0
// The copies and the trash of host volumes, and the adoption of a copy. The answers do not wait for the node.
#include "core/features/volumes/copies/trash.h"

#include "agent/features/volumes/http/handlers.h"
#include "agent/http/request_body.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/model/copy_list.h"

namespace agent::http {

namespace {

struct AdoptRequest {
  core::NodeId node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &AdoptRequest::node);
  }
};

// A conflict means that a node has reported at the same moment.
void submit_about_copies(const Call& call, const cs::Command& command, unsigned tries = 5) {
  call.submit(cs::Command(command), [=](const core::Result<cs::Answer>& done) {
    if (!done.ok() && done.error().code == core::Errc::conflict && tries > 0)
      return submit_about_copies(call, command, tries - 1);
    done.ok() ? call.ok_empty(done->index) : call.fail(done.error());
  });
}

}  // namespace

void list_trash(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    auto entries = cs::listed_trash(**view);
    std::erase_if(entries, [&](const cs::ListedTrash& one) {
      return call.ns() == "*" ? !may(call.asker(), Right::host_volume_read, one.volume.ns)
                              : call.ns() != one.volume.ns;
    });
    call.ok(entries.empty() ? "[]" : core::to_json(entries));
  });
}

void erase_trash_entry(const Call& call) { submit_about_copies(call, cs::EraseTrash{call.ns(), call.id()}); }

// It creates a volume, and may replace the data of one.
core::Status undelete_volume(const Call& call) {
  TRY(const auto replace, bool_parameter(call.request(), "replace", false));
  if (!may(call.asker(), Right::host_volume_create, call.ns()))
    return permission_denied(call.asker(), describe(Right::host_volume_create, call.ns()));
  submit_about_copies(call, cs::UndeleteVolume{call.ns(), call.id(), replace});
  return core::ok_status();
}

core::Status adopt_volume_copy(const Call& call) {
  TRY(const auto request, body_as<AdoptRequest>(call));
  submit_about_copies(call, cs::AdoptCopy{call.ns(), call.id(), request.node});
  return core::ok_status();
}

void list_volume_copies(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const auto volume = core::model::find_dynamic_host_volume(**view, call.ns(), call.id());
    if (!volume) return call.fail(404, "volume not found");
    const auto copies = core::model::copies_of(**view, *volume);
    call.ok(copies.empty() ? "[]" : core::to_json(copies));
  });
}

}  // namespace agent::http
