// SPDX-License-Identifier: MPL-2.0
// Answers the query about repositories: what each branch is doing, and what holds it up.
#include <algorithm>

#include "core/base/limits/git.h"
#include "core/features/git/jobs.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/choice.h"
#include "core/features/git/runs.h"
#include "core/features/git/server/commands.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/requested_routes.h"

namespace core::server {
namespace {

std::string state_of_target(const git::Source& source, const git::Target& target,
                            const model::JobPtr& project) {
  if (target.ending || source.ending) return "being removed";
  if (source.head(target.branch) == nullptr)
    return source.surveyed ? "no such branch" : "waits for the first poll";
  if (target.again && !source.surveyed && !target.is_running()) return "waits for the next poll";
  if (target.runs.empty()) return "waits for its turn";
  if (git::retry_time(target)) return "interrupted, and tried again soon";
  const auto outcome = target.runs.front().outcome;
  if (outcome == git::Outcome::deployed && (!project || project->stop)) return "deployed, and stopped since";
  if (outcome == git::Outcome::deployed &&
      (!project->ui || project->ui->description != describe(target.runs.front().commit)))
    return "deployed, and replaced by hand since";
  return std::string(to_word(outcome));
}

git::BranchStatus status_of_target(const git::Source& source, const git::Target& target,
                                   const model::StateView& view) {
  using enum git::Outcome;
  const auto project = view.job({target.ns, {target.project}});
  git::BranchStatus out{.branch = target.branch,
                        .ns = target.ns,
                        .project = target.project,
                        .job = git::run_job_id(source.name, target),
                        .state = state_of_target(source, target, project)};
  if (project && !project->stop) out.urls = ingress::urls_of(*project, ingress::settings_of(view).ports());
  if (const auto* head = source.head(target.branch))
    std::tie(out.commit, out.since) = std::tie(head->commit, head->pushed);
  if (target.runs.empty()) return out;
  out.unplaced = target.is_running() && git::allocs_of_run(source, target, view).empty();
  if (out.unplaced && !target.ending) out.state = "waits for a node";
  const auto& run = target.runs.front();
  out.commit = run.commit;
  out.since = target.is_running() ? run.began : run.ended;
  out.failed = run.outcome == refused || run.outcome == build_failed || run.outcome == deploy_failed ||
               run.outcome == timed_out || (run.outcome == interrupted && !git::retry_time(target));
  return out;
}

bool has_builder(const model::StateView& view) {
  bool out = false;
  view.each_node([&](const model::NodePtr& node) {
    const auto driver = node->drivers->find(git::kDriver);
    out |= node->takes_work() && driver != node->drivers->end() && driver->second.healthy;
  });
  return out;
}

std::vector<std::string> warnings_of_source(const git::Source& source, const model::StateView& view,
                                            bool can_build) {
  std::vector<std::string> out;
  if (!can_build)
    out.emplace_back(
        "No node builds. On one with git, ssh and buildah, run as root: nomad node allow builds");
  if (!source.error.empty()) out.push_back("The repository cannot be read: " + source.error);
  if (const auto transport = git::transport_of(source.settings.url);
      transport.ok() && (*transport == git::Transport::http || *transport == git::Transport::git))
    out.emplace_back("The connection is not encrypted, so whoever controls the network can deploy.");
  if (source.crowded)
    out.push_back("Over " + std::to_string(limits::kGitBranchesMax) +
                  " branches match, so new ones get no preview. Delete some, or narrow -preview-branches.");
  if (!source.settings.previews.domain.empty() && !ingress::settings_of(view).enabled)
    out.emplace_back("Previews get no visitors before `nomad ingress enable`.");
  return out;
}

git::SourceReport report_on_source(const git::Source& source, const model::StateView& view, bool can_build,
                                   WallTime now) {
  git::SourceReport out{source,
                        {status_of_target(source, source.production, view)},
                        warnings_of_source(source, view, can_build),
                        can_build};
  for (const auto& preview : source.previews) out.branches.push_back(status_of_target(source, preview, view));
  for (const auto& head : source.heads)
    if (source.target(head.branch) == nullptr && !source.ending)
      if (auto why = git::preview_obstacle(source, head, view, now); !why.empty())
        out.branches.push_back(
            {.branch = head.branch, .commit = head.commit, .state = std::move(why), .since = head.pushed});
  return out;
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const GetRepositories& asked, const Query&) {
  std::vector<git::SourceReport> reports;
  const bool can_build = has_builder(view);
  view.each<git::Source>([&](const git::Source& source) {
    if (asked.name.empty() || asked.name == source.name)
      reports.push_back(report_on_source(source, view, can_build, asked.now));
  });
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(reports.empty() ? "[]" : to_json(reports));
  const auto one = asked.name.empty() ? nullptr : view.record(git::Source::kPlace.key(asked.name));
  out.index = std::max(one ? one->modify_index : view.records_index(), Index{1});
  return out;
}

}  // namespace core::server
