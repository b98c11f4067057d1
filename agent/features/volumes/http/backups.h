// SPDX-License-Identifier: MPL-2.0
// The backups of a host volume: /v1/volume/host/:volume/backups and /restore. A request that begins a run is
// answered at once, with the run's id.
#pragma once

#include "agent/http/api.h"

namespace agent::http {

void list_volume_backups(const Call& call);
void back_up_volume(const Call& call);
void take_over_backups(const Call& call);
void end_volume_backups(const Call& call);
void cancel_volume_backup(const Call& call);
core::Status refresh_volume_backups(const Call& call);
core::Status restore_volume(const Call& call);

core::Status extract_volume_backup(const Call& call);

}  // namespace agent::http
