// SPDX-License-Identifier: MPL-2.0
// Limits of deployments from git.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Deployments from git

/// Followed repositories; the name of one; its URL and each other setting | {}; {}; {}
inline constexpr size_t kGitSourcesMax = 100, kGitNameBytesMax = 32, kGitSettingBytesMax = 4 * kKiB;
/// Branches of a repository that may get a preview; the name of one | {}; {}
inline constexpr size_t kGitBranchesMax = 200, kGitBranchBytesMax = 200;
/// Previews of a repository; the domains of one; the part of a domain that names the branch | {}; {}; {}
inline constexpr size_t kPreviewsMax = 20, kPreviewHostsMax = 4, kPreviewLabelBytesMax = 40;
/// Certificates below the domain of previews in a week | {}; further previews wait
inline constexpr size_t kPreviewCertificatesMax = 25;
/// Runs that are listed for a branch; attempts of one that is interrupted | {}; {}
inline constexpr size_t kGitRunsKept = 20, kGitAttemptsMax = 6;
/// Shortest `-poll`; time for which a repository may be unreachable before that is a problem | {}; {}
inline constexpr Duration kGitPollMin = 5s, kGitOutageMax = 5min;
/// Longest `-build-time`; longest use of a build cache | {}; {}
inline constexpr Duration kBuildTimeMax = 6h, kBuildCacheKept = 168h;
/// Processes of the builds on a node; least and most memory of a build or a preview's container, in MB | {};
/// {} and {}
inline constexpr size_t kBuildProcessesMax = 8192, kGitMemoryMbMin = 64, kGitMemoryMbMax = 1048576;
/// Subject of a commit, and error of git, as they are stored | {}; {}
inline constexpr size_t kCommitSubjectBytesMax = 100, kGitErrorBytesMax = 600;

}  // namespace core::limits
