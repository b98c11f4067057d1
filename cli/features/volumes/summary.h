// SPDX-License-Identifier: MPL-2.0
// What the commands of the kernel say about a host volume's data and copies.
#pragma once

#include <span>
#include <string>

#include "cli/feature.h"
#include "cli/volume/host_volume.h"

namespace cli {

void describe_copies(const Call& call, std::span<const HostVolumeStub> volumes, std::span<VolumeData> data);
// How long the trash keeps deleted volumes, and the commands for them. `name` may be a placeholder.
std::string trash_advice(const std::string& ns, const std::string& name);
void say_trash_advice(const Call& call, const HostVolumeStub& volume);

}  // namespace cli
