// SPDX-License-Identifier: MPL-2.0
// /v1/cluster/ca-rotation: replacing the cluster's CA.
#include "agent/features/machines/server/ca_rotation.h"

#include "agent/features/machines/http/handlers.h"
#include "agent/http/request_body.h"

namespace agent::http {
namespace {

struct RotationRequest {
  bool force = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Force", &RotationRequest::force);
  }
};

server::CaRotation::Report answer_with_rotation(const Call& call) {
  return [call](const core::Result<core::server::CaRotationStatus>& status) {
    status.ok() ? call.ok(core::to_json(*status)) : call.fail(status.error());
  };
}

}  // namespace

void read_ca_rotation(const Call& call) {
  enrollment_of(call).ca_rotation->status(answer_with_rotation(call));
}

core::Status begin_ca_rotation(const Call& call) {
  TRY(const auto body, body_as<RotationRequest>(call));
  enrollment_of(call).ca_rotation->begin(body.force, answer_with_rotation(call));
  return core::ok_status();
}

void cancel_ca_rotation(const Call& call) {
  enrollment_of(call).ca_rotation->cancel(answer_with_rotation(call));
}

}  // namespace agent::http
