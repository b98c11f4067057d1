// SPDX-License-Identifier: MPL-2.0
// The arguments and the output of restic, from release 0.14 on.
//
// That release cannot run a command for its input, and saves whatever it has read when the input ends. It
// also saves a snapshot that lacks files. So each snapshot is a backup only when it has the tag "complete".
// It has one exit code for most errors, does not wait for locks, and restores no holes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/features/volumes/client/backups/io.h"

namespace core::client::backups {

// The folder in which restores work inside a volume that is a separate file system. Backups exclude it.
inline constexpr const char* kWorkplacesInVolume = ".nomad-restore";

// The place that `to` names. `endpoint`, unless it is empty, takes the place of Amazon's for "s3://".
Result<model::BackupPlace> place_at_endpoint(const std::string& to, std::string_view endpoint);
// What restic takes as the repository. `region`: of the credentials.
std::string repository_address(const model::BackupPlace& place, const model::DynamicHostVolume& volume,
                               const std::string& region);
// The URL of the place's bucket and prefix, and the region for which requests to it are signed.
std::string bucket_url(const model::BackupPlace& place, const std::string& region);
std::string signing_region(const model::BackupPlace& place, const std::string& region);

struct ResticPaths {
  std::string source = {};  // a pass: the volume's directory, relative to the working directory
  std::string target = {};  // `fetch` of files; a dump is written to the standard output
  bool sparse = false;      // restic has `restore --sparse`
};
// The command-line arguments of restic for the step. REQUIRES: the step runs restic.
std::vector<std::string> restic_arguments(const Work& work, const ResticPaths& paths);

struct ResticEnd {
  std::int64_t code = 0;
  std::string output = {};  // a pass: its last lines
  std::string errors = {};
};
// The response to the step.
Result<Response> restic_result(const Work& work, const ResticEnd& end);
// See Progress.
std::size_t retries_in(std::string_view errors);
// From the output of `restic version`. Errc::unsupported if it is too old.
Result<bool> restic_has_sparse(std::string_view version);

}  // namespace core::client::backups
