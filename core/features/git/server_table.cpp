// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to a server.
#include "core/features/git/server/commands.h"
#include "core/features/git/server/duty.h"
#include "core/server/duties/usual.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kGitCommands[] = {command_row<FollowRepository>(), command_row<ChangeRepository>(),
                                       command_row<ReportBranches>()};
constexpr RpcRequest kGitRequests[] = {request_row<ListBuildCaches>()};
constexpr QueryRow kGitQueries[] = {query_row<GetRepositories>()};

void advance_git(State& s, Output&) {
  auto& duty = s.duties->features.get<GitDuty>();
  auto context = setting(s);
  propose_for(s, duty, duty.advance(context, s.log, s.now));
}

constexpr Duty kGitDuties[] = {FeatureDuty<GitDuty>::with(advance_git)};

}  // namespace

extern const FeatureTable kGitTable{.commands = kGitCommands,
                                    .requests = kGitRequests,
                                    .queries = kGitQueries,
                                    .duties = kGitDuties,
                                    .check_job = check_git_job};

}  // namespace core::server
