// SPDX-License-Identifier: MPL-2.0
// The copies of a host volume: how commands list them, choose one, and have it staged
// (core/features/volumes/client/snapshots/staging.h).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/volume/host_volume.h"
#include "core/features/volumes/client/snapshots/staging.h"
#include "core/health/spare_copy.h"

namespace cli {

inline constexpr auto kAtOption =
    option("at", "when", "The newest copy that is not after this time, such as 10m, 14:32 or 2026-11-22.");
inline constexpr auto kCopyOption = option("copy", "id", "That copy, as `volume copies` lists it.");
inline constexpr auto kPathOption = option("path", "path", "Only this file or folder of the volume.");

// Errc::not_found unless `typed` names a host volume.
core::Result<HostVolumeStub> existing_volume(const Call& call, const std::string& typed);
core::Result<std::vector<core::model::VolumeCopy>> read_copies(const Call& call,
                                                               const HostVolumeStub& volume);
// Unset unless the volume's node is down or gone, and there is one.
std::optional<core::health::SpareCopy> newest_spare_copy(const Call& call, const HostVolumeStub& volume);

struct ChosenCopy {
  core::model::VolumeCopy copy;
  // For -at: a node is asked first, since it may have a snapshot that the servers do not list yet.
  std::optional<core::WallTime> at = {};
  std::string asked = {};  // the volume's node, or that of `copy` if the first is down
  bool is_listed = true;   // otherwise `copy` is only that question
};
// The copy that -at, -copy or -backup names. Without these, the live one.
core::Result<ChosenCopy> choose_copy(const Call& call, const HostVolumeStub& volume);

struct StagedCopy {
  std::string entry = {}, node = {};
  std::string from = {};  // "a snapshot on node-1 of 2026-11-22 14:05:02"
  core::WallTime time = {};
};
// Unset if the node that is asked has no snapshot for `chosen.at` that is as good as `chosen.copy`.
core::Result<std::optional<StagedCopy>> stage_recent_snapshot(const Call& call, const HostVolumeStub& volume,
                                                              const ChosenCopy& chosen,
                                                              const core::model::CopyTarget& target);
// `live`: as with the flag -live.
core::Result<StagedCopy> stage_listed(const Call& call, const HostVolumeStub& volume,
                                      const core::model::VolumeCopy& copy,
                                      const core::model::CopyTarget& target, bool live = false);
// Tries both. REQUIRES: the command has the flag -live.
core::Result<StagedCopy> stage_copy(const Call& call, const HostVolumeStub& volume, const ChosenCopy& chosen,
                                    const core::model::CopyTarget& target);
// Removes a staged entry that has served. If that fails, it expires.
void discard_staged(const Call& call, const StagedCopy& staged);

// Repeats the request until the node has an entry.
core::Result<core::client::snapshots::Staged> ask_node_to_copy(const Call& call, const char* route,
                                                               const HostVolumeStub& volume,
                                                               const std::string& node,
                                                               core::client::snapshots::StageRequest request,
                                                               Api::Parameters parameters = {});

// The value of -path without slashes at its ends.
std::string typed_path(const Call& call);

}  // namespace cli
