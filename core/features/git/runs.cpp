// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/runs.h"

#include <algorithm>

#include "core/base/limits/git.h"
#include "core/base/text/integer.h"
#include "core/features/git/jobs.h"
#include "core/features/git/model/names.h"

namespace core::git {
namespace {

Outcome outcome_of_alloc(const model::Allocation& alloc) {
  if (alloc.server_terminal() || alloc.client_status == model::ClientStatus::lost)
    return Outcome::interrupted;
  if (alloc.client_status == model::ClientStatus::complete) return Outcome::deployed;
  for (const auto& [task, state] : alloc.task_states.unpack())
    for (auto event = state.events.rbegin(); event != state.events.rend(); ++event)
      if (const auto code = event->details.find("exit_code"); code != event->details.end())
        return code->second == "0" ? Outcome::interrupted
                                   : outcome_of(parse_integer<std::int64_t>(code->second).value_or(1));
  return Outcome::interrupted;
}

void settle_run(const Source& source, Target& target, const model::StateView& view, WallTime now) {
  auto& run = target.runs.front();
  const auto job = view.job(job_key(run_job_id(source.name, target)));
  const auto allocs = allocs_of_run(source, target, view);
  const auto* head = source.head(target.branch);
  if (job && job->stop && order_in(*job) == target.order) {
    run.outcome = Outcome::stopped;
  } else if (allocs.empty()) {
    if (head == nullptr || head->commit.id != run.commit.id) run.outcome = Outcome::superseded;
  } else if (std::ranges::all_of(allocs, [](const auto& alloc) { return alloc->terminal(); })) {
    run.outcome = outcome_of_alloc(*allocs.back());
    target.builder = allocs.back()->node_id;
  }
  if (!target.is_running()) run.ended = {now};
}

// A version of the project has its commit as its description.
void notice_revert(Target& target, const model::StateView& view) {
  const auto job = view.job({target.ns, {target.project}});
  if (target.runs.empty() || !job || !job->ui) return;
  const auto is_live = [&](const Run& run) { return describe(run.commit) == job->ui->description; };
  auto& newest = target.runs.front();
  newest.registered |= is_live(newest);
  if (newest.registered && (newest.outcome == Outcome::deployed || newest.outcome == Outcome::interrupted) &&
      !is_live(newest) && std::ranges::any_of(target.runs, is_live))
    newest.outcome = Outcome::reverted;
}

bool is_due(const Target& target, const Commit& commit, WallTime now) {
  if (target.is_running() || target.ending) return false;
  const auto tried =
      std::ranges::find_if(target.runs, [&](const Run& run) { return run.commit.id == commit.id; });
  if (target.again || tried == target.runs.end() || tried->outcome == Outcome::superseded) return true;
  if (tried != target.runs.begin())
    return tried->outcome == Outcome::deployed || tried->outcome == Outcome::interrupted;
  const auto retry = retry_time(target);
  return retry && *retry <= now;
}

Order order_for(const Source& source, const Target& target) {
  const auto& run = target.runs.front();
  return {.source = source.name,
          .cache = target.cache,
          .memory_mb = source.settings.build_memory_mb,
          .run = run.number,
          .attempt = run.attempt,
          .url = source.settings.url,
          .known_hosts = source.known_hosts,
          .branch = target.branch,
          .has_token = source.has_token,
          .commit = run.commit,
          .ns = target.ns,
          .project = target.project,
          .files = source.settings.files,
          .volumes = source.settings.volumes,
          .began = run.index,
          .build_time = source.settings.build_time,
          .preview = target.is_preview() ? std::optional(rules_of(source, target)) : std::nullopt,
          .confirmed = !target.confirmed.empty()};
}

void begin_if_due(const Source& source, Target& target, Index index, WallTime now) {
  const auto* head = source.head(target.branch);
  if (head == nullptr || !is_due(target, head->commit, now)) return;
  auto& runs = target.runs;
  Run next{.number = runs.empty() ? 1 : runs.front().number + 1,
           .commit = head->commit,
           .began = {now},
           .index = index};
  if (!target.again && retry_time(target) && runs.front().commit.id == next.commit.id) {
    next.number = runs.front().number;
    next.began = runs.front().began;
    next.index = runs.front().index;
    next.attempt = runs.front().attempt + 1;
    runs.erase(runs.begin());
  }
  runs.insert(runs.begin(), std::move(next));
  if (runs.size() > limits::kGitRunsKept) runs.pop_back();
  target.again = false;
  if (!head->commit.id.starts_with(target.confirmed)) target.confirmed.clear();
  target.order = encode_order(order_for(source, target));
}

}  // namespace

std::vector<model::AllocPtr> allocs_of_run(const Source& source, const Target& target,
                                           const model::StateView& view) {
  auto out = view.allocs_of(job_key(run_job_id(source.name, target)));
  std::erase_if(out, [&](const auto& alloc) { return !alloc->job || order_in(*alloc->job) != target.order; });
  std::ranges::sort(out, {}, [](const auto& alloc) { return alloc->create_index; });
  return out;
}

std::optional<WallTime> retry_time(const Target& target) {
  if (target.runs.empty()) return std::nullopt;
  const auto& run = target.runs.front();
  if (run.outcome != Outcome::interrupted || run.attempt >= limits::kGitAttemptsMax) return std::nullopt;
  return run.ended.at + Duration(500ms) * (std::int64_t{1} << (2 * run.attempt));
}

void advance_runs(Source& source, const model::StateView& view, WallTime now) {
  std::vector<Target*> previews;
  for (auto& preview : source.previews)
    if (!preview.ending) previews.push_back(&preview);
  const auto settle = [&](Target& target) {
    if (target.is_running()) settle_run(source, target, view, now);
    notice_revert(target, view);
  };
  settle(source.production);
  for (auto* preview : previews) settle(*preview);
  if (source.ending || !source.surveyed) return;
  begin_if_due(source, source.production, view.index(), now);
  // The preview whose last run is the longest ago comes first, so that one busy branch holds up no other.
  std::ranges::stable_sort(previews, {}, [](const Target* one) {
    return one->runs.empty() ? Timestamp{} : one->runs.front().began;
  });
  for (auto* preview : previews)
    if (!source.production.is_running() && std::ranges::none_of(previews, &Target::is_running))
      begin_if_due(source, *preview, view.index(), now);
}

}  // namespace core::git
