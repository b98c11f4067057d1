// SPDX-License-Identifier: MPL-2.0
#include "cli/features/machines/old_root_keys.h"

#include "agent/run.h"
#include "core/features/machines/model/ca_rotation.h"
#include "core/model/stored_record.h"

namespace cli::enroll {

void warn_of_old_root_keys(const Call& call, const std::string& path) {
  const auto reply = call.api.get("/v1/cluster/ca-rotation");
  if (!reply.ok()) return;
  const auto now = call.shown<core::model::CaRotation>("", reply->body.root());
  if (!now.ok() || now->step == 0) return;
  const auto saved = ::agent::load_snapshot(path);
  if (!saved.ok()) return;
  const auto record = saved->view->record(core::model::kCaRotationRecord);
  const auto* then = record ? core::model::contents_of<core::model::CaRotation>(*record) : nullptr;
  if (then != nullptr && then->step == now->step) return;
  call.err(
      "Warning: the snapshot is older than the last `nomad cluster rotate-ca`, so its old root key is active "
      "after the restore. Replace it then with `nomad operator root keyring rotate -full`.");
}

}  // namespace cli::enroll
