// SPDX-License-Identifier: MPL-2.0
// What the commands of `nomad git` share.
#pragma once

#include "cli/call.h"
#include "core/features/git/model/api.h"

namespace cli::git {

inline constexpr Flag kBranchOption =
    option("branch", "name", "The branch of a preview. Default: production's.");

std::string repository_path(const std::string& name);
// With the exact texts, which must not be printed as they are.
core::Result<core::git::SourceReport> exact_report(const Api& api, const std::string& name,
                                                   Api::Parameters parameters = {},
                                                   std::uint64_t* index = nullptr);
// The branch that -branch names, also by the label of its preview.
std::string chosen_branch(const Call& call, const core::git::Source& source);

void print_source_warnings(const Call& call, const core::git::SourceReport& report);
// How the repository's host lets the cluster in, and tells it of pushes.
void print_access(const Call& call, const core::git::Source& source, bool with_webhook);

}  // namespace cli::git
