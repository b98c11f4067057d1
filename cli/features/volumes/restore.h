// SPDX-License-Identifier: MPL-2.0
// Restores from any copy of a host volume.
#pragma once

#include <string>

#include "cli/feature.h"
#include "cli/volume/host_volume.h"

namespace cli {

// On a terminal, says how far back the volume goes, and asks. `copy` names the data of `time`. Returns the
// exit code unless the restore is to begin.
std::optional<int> unless_restore_confirmed(const Call& call, const std::string& volume,
                                            const std::string& copy, core::WallTime time);

// Whether `volume restore` has -at, -copy, -into or -path.
bool names_a_copy(const Call& call);
core::Result<int> restore_copy(const Call& call);

// Makes new volumes with the present data of others. All are copied before the first is created.
struct VolumeClone {
  HostVolumeStub source;
  std::string name;
};
core::Status clone_volumes(const Call& call, const std::vector<VolumeClone>& clones, const std::string& job);

// For Feature::prepare_data.
core::Result<RestoreData> prepare_data_of_version(const Call& call, const std::string& id,
                                                  std::uint64_t version);

}  // namespace cli
