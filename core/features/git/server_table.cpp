// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to a server.
#include <format>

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

// A repository that cannot be polled waits for its owner.
void add_open_runs(OpenWork& work) {
  work.view.each<git::Source>([&](const git::Source& source) {
    const auto add = [&](const git::Target& target, std::string_view doing) {
      if (work.is_about({target.ns, {target.project}}))
        work.add({"repository", source.name, target.ns, target.project,
                  std::format("project {} {}", target.project, doing)});
    };
    const auto add_runs = [&](const git::Target& target) {
      if (source.ending || target.ending) return add(target, "stops following its branch");
      if (!target.runs.empty() && target.runs.front().outcome == git::Outcome::running)
        return add(target, std::format("deploys commit {:.8}", target.runs.front().commit.id));
    };
    if (!source.surveyed && source.error.empty())
      add(source.production, "waits for a poll of its repository");
    add_runs(source.production);
    std::ranges::for_each(source.previews, add_runs);
  });
}

constexpr Duty kGitDuties[] = {FeatureDuty<GitDuty>::with(advance_git)};

}  // namespace

extern const FeatureTable kGitTable{.commands = kGitCommands,
                                    .requests = kGitRequests,
                                    .queries = kGitQueries,
                                    .duties = kGitDuties,
                                    .check_job = check_git_job,
                                    .add_open_work = add_open_runs};

}  // namespace core::server
