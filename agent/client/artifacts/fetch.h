// SPDX-License-Identifier: MPL-2.0
// Fetches one artifact into a work directory, from which deliver.h takes it.
#pragma once

#include <string>

#include "agent/client/artifacts/order.h"
#include "core/base/result.h"
#include "core/model/job/artifact_source.h"

namespace agent::client {

// What fetch() leaves in the work directory: one of these directories.
inline constexpr const char* kFetchedTree = "content";  // an archive, a repository or a directory
inline constexpr const char* kFetchedFile = "single";   // one file

struct FetchPlace {
  int work = -1;          // an empty directory
  std::string work_path;  // its absolute path
  int local = -1;         // for a source on this node: the file or directory
};

bool is_on_node(const core::model::ArtifactSource& source);

// Call after all rights were dropped; it changes the working directory. Errc::unavailable, timeout, io and
// no_space: a retry may succeed.
core::Status fetch(const core::model::Artifact& artifact, const core::model::ArtifactSource& source,
                   const FetchPlace& place, const FetchLimits& limits);

}  // namespace agent::client
