// SPDX-License-Identifier: MPL-2.0
#pragma once

#include "core/base/json_members.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::server {

// Adds the backup, the loss and the standby to the API's object of a volume. So a list says whose data is
// safe, without a request for each volume.
void describe_volume(JsonMembers& out, const model::DynamicHostVolume& volume, const model::StateView& view);

}  // namespace core::server
