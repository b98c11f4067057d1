// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/server/duty.h"

#include <algorithm>

#include "core/features/git/jobs.h"
#include "core/features/git/model/names.h"
#include "core/features/git/previews/check.h"
#include "core/features/git/previews/choice.h"
#include "core/features/git/runs.h"
#include "core/features/git/server/commands.h"
#include "core/features/git/server/removal.h"
#include "core/features/ingress/server/order_steps.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

using GitEvents = std::vector<model::Event>;

// Previews expire by the wall clock, which may be adjusted. Nothing tells the duty of what a removal waits
// for.
constexpr Duration kGitLooksApart = 1min, kGitRemovalLooksApart = 500ms, kYieldsApart = 3s;

std::vector<const git::Target*> live_targets(const git::Source& source) {
  std::vector<const git::Target*> out;
  if (!source.ending) out.push_back(&source.production);
  for (const auto& preview : source.previews)
    if (!preview.ending) out.push_back(&preview);
  return out;
}

std::vector<model::Job> wanted_git_jobs(const git::Source& source) {
  std::vector<model::Job> out;
  if (!source.ending) out.push_back(git::poll_job(source));
  for (const auto* target : live_targets(source))
    if (target->is_running()) out.push_back(git::run_job(source, *target));
  return out;
}

GitEvents store_decisions(const git::Source& stored, Setting& s) {
  auto next = stored;
  git::choose_previews(next, s.view, s.rng, s.now);
  git::advance_runs(next, s.view, s.now);
  if (next == stored) return {};
  auto change = storing_source(next, s.view);
  for (auto added = stored.previews.size(); added < next.previews.size(); ++added)
    add_git_namespace(next.previews[added].ns, "A preview of " + next.name + ", which ends with its branch",
                      change);
  return {std::move(change)};
}

GitEvents keep_git_policies(const git::Source& source, const model::StateView& view) {
  model::RecordsChanged change;
  const auto keep = [&](model::AclPolicy policy) {
    auto record = model::to_record(std::move(policy));
    if (const auto stored = view.record(key(record)); !stored || stored->doc.text != record.doc.text)
      change.records.push_back(std::move(record));
  };
  if (!source.ending) keep(git::poll_policy(source));
  for (const auto* target : live_targets(source)) keep(git::run_policy(source, *target));
  return change.records.empty() ? GitEvents() : GitEvents{std::move(change)};
}

// A job that the owner has stopped stays so. That of a superseded run must not start when a node has room.
GitEvents keep_git_jobs(const git::Source& source, Setting& s, const Logger& log) {
  GitEvents out;
  for (auto& job : wanted_git_jobs(source)) {
    const auto key = model::key(job);
    if (const auto stored = s.view.job(key); stored && git::order_in(*stored) == git::order_in(job) &&
                                             (job.type == model::JobType::batch || stored->meta == job.meta))
      continue;
    auto prepared = prepare_own_job(std::move(job), s);
    if (!prepared.ok())
      LOG(log, warn, "cannot register a job of a repository", {"job_id", key.id},
          {"error", prepared.error()});
    add_prepared(std::move(prepared), out);
  }
  for (const auto* target : live_targets(source))
    if (const auto job = s.view.job(git::job_key(git::run_job_id(source.name, *target)));
        job && !job->stop && !target->runs.empty() &&
        target->runs.front().outcome == git::Outcome::superseded)
      add_prepared(prepare(DeregisterJob{.job = model::key(*job)}, s), out);
  return out;
}

// A node that no longer allows builds must not go on polling with the repository's login.
GitEvents move_poller(const git::Source& source, Setting& s) {
  GitEvents out;
  for (const auto& alloc : s.view.pick_of(git::job_key(git::poll_job_id(source.name)), model::is_live)) {
    const auto node = s.view.node(alloc->node_id);
    if (!node || node->away() || alloc->desired_transition.migrate) continue;
    if (const auto driver = node->drivers->find(git::kDriver);
        driver == node->drivers->end() || !driver->second.detected)
      add_prepared(prepare(StopAlloc{.alloc = alloc->id}, s), out);
  }
  return out;
}

GitEvents remove_ended(const git::Source& source, bool repeats_failed, Setting& s) {
  for (const auto& preview : source.previews) {
    if (!preview.ending) continue;
    auto step = next_in_removal(source, preview, repeats_failed, s);
    if (!step.events.empty()) return std::move(step.events);
    if (!step.done) continue;
    auto next = source;
    std::erase(next.previews, preview);
    return {storing_source(next, s.view)};
  }
  if (!source.ending || !source.previews.empty()) return {};
  auto step = next_in_removal(source, s);
  if (!step.done) return std::move(step.events);
  auto change = storing_source(source, s.view);
  change.removed = {key(change.records.front())};
  change.records.clear();
  return {std::move(change)};
}

Duration until_next_look(const git::Source& source, const model::StateView& view, WallTime now) {
  auto out = kGitLooksApart;
  const auto by = [&](WallTime time) {
    if (now < time) out = std::min(out, time - now);
  };
  for (const auto* target : live_targets(source)) {
    if (const auto retry = git::retry_time(*target)) by(*retry);
    if (const auto* head = source.head(target->branch)) by(head->pushed.at + source.settings.previews.ttl);
  }
  if (git::preview_in_the_way(source, view) != nullptr) out = std::min(out, kYieldsApart);
  if (source.ending || std::ranges::any_of(source.previews, &git::Target::ending))
    out = kGitRemovalLooksApart;
  return out;
}

Status check_job_of_repository(const model::Job& job, const model::StateView& view) {
  if (const auto* source = view.get<git::Source>(job.id.text.substr(0, job.id.text.find('.'))))
    for (auto& wanted : wanted_git_jobs(*source)) {
      model::canonicalize(wanted, job.region);
      if (model::same_spec(wanted, job)) return ok_status();
    }
  return Error{Errc::denied, "only the leader registers jobs in the namespace " +
                                 std::string(git::kNamespace) + "; `nomad git deploy` starts one"};
}

}  // namespace

void GitDuty::rebuild(const model::StateView& view, Instant now) {
  *this = GitDuty();
  view.each<git::Source>([&](const git::Source& source) { agenda.look_by(source.name, now); });
}

// The jobs of a repository are NAME, NAME.* and NAME--*.
void GitDuty::on_job(const std::string& ns, const JobId& id, Instant now) {
  if (namespaces_.empty()) return;
  const auto found = namespaces_.find(id.text.substr(0, std::min(id.text.find('.'), id.text.find("--"))));
  if (found != namespaces_.end() && (ns == git::kNamespace || ns == found->second || ns == id.text))
    agenda.look_by(found->first, now);
}

void GitDuty::on_change(const model::Change& change, Instant now) {
  const auto& fact = change.fact;
  if (const auto* changed = fact.get_if<model::AllocChanged>()) {
    if (changed->alloc->ns == git::kNamespace) on_job(changed->alloc->ns, changed->alloc->job_id, now);
  } else if (const auto* eval = fact.get_if<model::EvalChanged>()) {
    if (eval->eval->status == model::EvalStatus::blocked) on_job(eval->eval->ns, eval->eval->job_id, now);
  } else if (const auto* job = fact.get_if<model::JobChanged>()) {
    on_job(job->job->ns, job->job->id, now);
  } else if (const auto* gone = fact.get_if<model::JobRemoved>()) {
    on_job(gone->job.ns, gone->job.id, now);
  } else if (const auto* record = model::record_in(change)) {
    if (const auto* source = model::contents_of<git::Source>(*record)) agenda.look_by(source->name, now);
  }
}

GitEvents GitDuty::make_room(const git::Source& source, Setting& s, Instant now) {
  GitEvents out;
  if (const auto* preview = now < next_yield_ ? nullptr : git::preview_in_the_way(source, s.view)) {
    next_yield_ = now + kYieldsApart;
    add_prepared(prepare(DeregisterJob{.job = {preview->ns, {preview->project}}}, s), out);
  }
  return out;
}

GitEvents GitDuty::next_events(const git::Source& source, Setting& s, const Logger& log, Instant now) {
  auto out = store_decisions(source, s);
  if (out.empty()) out = keep_git_policies(source, s.view);
  if (out.empty()) out = keep_git_jobs(source, s, log);
  if (out.empty()) out = move_poller(source, s);
  if (out.empty()) out = make_room(source, s, now);
  if (!out.empty()) return out;
  const bool repeats_failed = next_repetition_[source.name] <= now;
  if (repeats_failed) next_repetition_[source.name] = now + kGitLooksApart;
  return remove_ended(source, repeats_failed, s);
}

GitEvents GitDuty::advance(Setting& s, const Logger& log, Instant now) {
  GitEvents out;
  for (const auto& name : agenda.take_due(now)) {
    const auto* source = s.view.get<git::Source>(name);
    // A trial of a backup is to show that state, and not what has been pushed since.
    if (source == nullptr || model::is_trial(s.view)) {
      namespaces_.erase(name);
      next_repetition_.erase(name);
      continue;
    }
    namespaces_[name] = source->production.ns;
    agenda.look_by(name, now + until_next_look(*source, s.view, s.now));
    auto events = next_events(*source, s, log, now);
    if (!events.empty()) agenda.await_outcome(name);
    std::ranges::move(events, std::back_inserter(out));
  }
  return out;
}

Status check_git_job(const model::JobRegistered& event, const model::StateView& view) {
  const auto& job = event.job;
  if (job.ns == git::kNamespace) {
    bool follows = false;  // until then an operator may use the name
    view.each_record_in(git::Source::kPlace, [&](const model::RecordPtr&) { follows = true; });
    return follows ? check_job_of_repository(job, view) : ok_status();
  }
  const auto hyphens = job.ns.find("--");
  const auto* source =
      hyphens == std::string::npos ? nullptr : view.get<git::Source>(job.ns.substr(0, hyphens));
  if (source == nullptr) return ok_status();
  const auto preview = std::ranges::find(source->previews, job.ns, &git::Target::ns);
  if (preview == source->previews.end()) return ok_status();
  if (preview->ending) return Error{Errc::rejected, "the preview " + job.ns + " is being removed"};
  return git::check_preview_job(job, preview->project, git::rules_of(*source, *preview));
}

}  // namespace core::server
