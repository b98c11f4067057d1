// SPDX-License-Identifier: MPL-2.0
// The bodies of the routes below /v1/git.
#pragma once

#include <map>

#include "core/features/git/model/source.h"

namespace core::git {

struct FollowRequest {
  Settings settings = {};
  std::string username = {}, token = {};  // for HTTPS; empty: the stored ones stay, unless the host changes
  std::string known_hosts = {};           // likewise
  bool new_password = false;              // for previews
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Settings", &FollowRequest::settings);
    visit("Username", &FollowRequest::username);
    visit("Token", &FollowRequest::token);
    visit("KnownHosts", &FollowRequest::known_hosts);
    visit("NewPassword", &FollowRequest::new_password);
  }
};

// What the job that polls has seen.
struct BranchReport {
  std::uint64_t revision = 0;    // of the record, when the poll began
  std::vector<Head> heads = {};  // `pushed` is the time of the commit
  bool crowded = false;
  std::string known_hosts = {};  // after the first connection
  std::string error = {};        // then `heads` says nothing
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Revision", &BranchReport::revision);
    visit("Heads", &BranchReport::heads);
    visit("Crowded", &BranchReport::crowded);
    visit("KnownHosts", &BranchReport::known_hosts);
    visit("Error", &BranchReport::error);
  }
};

// A line of `nomad git status`.
struct BranchStatus {
  std::string branch = {};
  std::string ns = {}, project = {}, job = {};  // empty if the branch is not deployed; `job` has the log
  Commit commit = {};
  std::string state = {};
  bool failed = false;
  bool unplaced = false;  // its run has no node yet
  Timestamp since = {};
  std::vector<std::string> urls = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Branch", &BranchStatus::branch);
    visit("Namespace", &BranchStatus::ns);
    visit("Project", &BranchStatus::project);
    visit("JobID", &BranchStatus::job);
    visit("Commit", &BranchStatus::commit);
    visit("State", &BranchStatus::state);
    visit("Failed", &BranchStatus::failed);
    visit("Unplaced", &BranchStatus::unplaced);
    visit("Since", &BranchStatus::since);
    visit("URLs", &BranchStatus::urls);
  }
};

struct SourceReport {
  Source source = {};
  std::vector<BranchStatus> branches = {};  // production's first
  std::vector<std::string> warnings = {};
  bool can_build = false;     // some node can
  std::string password = {};  // of previews; only in the answer to the request that has made it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Source", &SourceReport::source);
    visit("Branches", &SourceReport::branches);
    visit("Warnings", &SourceReport::warnings);
    visit("CanBuild", &SourceReport::can_build);
    visit("PreviewPassword", &SourceReport::password);
  }
};

inline constexpr const char* kPreviewUser = "preview";

}  // namespace core::git
