// SPDX-License-Identifier: MPL-2.0
// /v1/client/volume/import and /export (agent/features/volumes/client/transfer/messages.h).
#pragma once

#include "agent/features/volumes/client/transfer/stager.h"
#include "agent/http/api.h"

namespace agent::http {

core::Status import_host_volume(const Call& call);
core::Status export_host_volume(const Call& call);

core::Status export_trash_entry(const Call& call);
core::Status stage_volume_copy(const Call& call);
core::Status restore_volume_path(const Call& call);

// Answers the call, whose rights the caller has checked.
void stage_at_node(const Call& asked, const client::transfer::Stager::Request& request);

}  // namespace agent::http
