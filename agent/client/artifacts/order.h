// SPDX-License-Identifier: MPL-2.0
// The messages between the agent and the process that fetches artifacts, as JSON. The agent starts its own
// binary, so both sides always have the same version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/job/task.h"

namespace agent::client {

struct FetchLimits {
  core::Duration time = std::chrono::minutes(30);  // for each artifact; 0: no limit
  std::uint64_t bytes = 100'000'000'000;           // downloaded or copied
  std::uint64_t unpacked_bytes = 100'000'000'000;
  std::uint64_t files = 100'000;  // in an archive or a copied directory
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &FetchLimits::time);
    visit("Bytes", &FetchLimits::bytes);
    visit("UnpackedBytes", &FetchLimits::unpacked_bytes);
    visit("Files", &FetchLimits::files);
  }
};

struct FetchOrder {
  std::vector<core::model::Artifact>
      artifacts;                          // ${...} is replaced; destinations are below one of the roots
  std::string task_dir, shared_dir;       // paths on the host
  std::string isolated_root;              // empty directory for the process's root; empty: no isolation
  std::vector<std::string> hidden;        // files below these directories cannot be artifacts
  std::optional<std::uint32_t> uid, gid;  // the user that fetches; never one that the job chose
  std::optional<std::uint32_t> owner_uid, owner_gid;  // of the fetched files
  FetchLimits limits;
  // A directory that only the agent can reach. With `prefetch` the download is left there, and not
  // delivered; otherwise it is taken from there if it exists.
  std::string cached = {};
  bool prefetch = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Artifacts", &FetchOrder::artifacts);
    visit("TaskDir", &FetchOrder::task_dir);
    visit("SharedDir", &FetchOrder::shared_dir);
    visit("IsolatedRoot", &FetchOrder::isolated_root);
    visit("Hidden", &FetchOrder::hidden);
    visit("UID", &FetchOrder::uid);
    visit("GID", &FetchOrder::gid);
    visit("OwnerUID", &FetchOrder::owner_uid);
    visit("OwnerGID", &FetchOrder::owner_gid);
    visit("Limits", &FetchOrder::limits);
    visit("Cached", &FetchOrder::cached);
    visit("Prefetch", &FetchOrder::prefetch);
  }
};

// The process sends one for each fetched artifact, and one for the first that failed.
struct FetchWord {
  std::string error;   // a sentence; empty: the artifact was fetched
  bool again = false;  // a retry may succeed
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Error", &FetchWord::error);
    visit("Again", &FetchWord::again);
  }
};

}  // namespace agent::client
