// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/server/release_duty.h"

#include <algorithm>

#include "core/features/ingress/event.h"
#include "core/features/ingress/records.h"
#include "core/features/ingress/release/effects.h"
#include "core/model/stored_record.h"
#include "core/sched/reconcile/changes.h"

namespace core::server {
namespace {

using ingress::Release;
using ingress::ReleaseGroup;
using ingress::ReleaseStage;

// A hold can also end without a change of its job, as when the last proxy stops.
constexpr Duration kHoldsLookedAt = 1s;
constexpr Duration kDeadlineMargin = 3s;
// A look takes time for each allocation, so changes of a large job are gathered for longer.
constexpr Duration kRestPerAlloc = 1ms;

// The instances of an earlier release that has not passed stay suspect. If no good instance is left, the
// last good one is still the measure.
Release first_record(const ReleaseGroup& group, WallTime now) {
  Release out{.key = {model::key(group.job), group.group.name, group.job.job_modify_index}, .began = {now}};
  for (const auto& member : group.members) {
    if (!member.suspect) continue;
    out.inherited.push_back(member.alloc->id);
    if (ingress::is_among(group.stored->admitted, member.alloc->id)) out.admitted.push_back(member.alloc->id);
  }
  if (group.has_only_baseline()) {
    out.has_baseline = true;
    out.baseline = group.stored->baseline;
    out.before = group.stored->before;
  }
  return out;
}

// The record of a release whose deployment is no longer active. `deployment` is that of the current version.
Release closed_record(const ReleaseGroup& group, const model::Deployment* deployment) {
  auto release = *group.stored;
  const auto& job = group.job;
  const bool succeeded = deployment != nullptr && deployment->status == model::DeploymentStatus::successful;
  const bool current = release.key.version == job.job_modify_index;
  if (release.stage == ReleaseStage::judging)
    release.stage = current && (succeeded || job.stable) ? ReleaseStage::passed : ReleaseStage::stopped;
  release.paused = false;
  if (release.stage == ReleaseStage::passed)
    return {.key = release.key,
            .began = release.began,
            .stage = release.stage,
            .revert = release.revert,
            .warnings = release.warnings};
  if (!current && release.until == Index{}) release.until = job.job_modify_index;
  if (release.stage == ReleaseStage::stopped && release.until == Index{})
    release.until = group.view.index().next();  // nobody would probe the replacement of a lost instance
  if (!current && succeeded) {                  // whatever runs now is part of a stable version
    release.until = release.key.version;
    release.inherited.clear();
  }
  return release;
}

ingress::ReleaseJudge::Facts facts_for_judge(const ReleaseGroup& group, const model::DeployedGroup& deployed,
                                             WallTime now) {
  const auto due = deployed.require_progress_by.at;
  ingress::ReleaseJudge::Facts out{.references_have_probes = false,
                                   .any_outgoing = false,
                                   .in_turns = true,
                                   .strict = group.policy.check == ingress::ReleaseCheck::strict,
                                   .near_deadline = due.set() && due - now < kDeadlineMargin &&
                                                    !deployed.awaits_promotion() &&
                                                    deployed.healthy_allocs < deployed.desired_total};
  std::set<std::vector<std::string>> route_lists;
  for (const auto& member : group.members) {
    if (!member.is_reference() && !member.is_candidate()) continue;
    const auto routes = group.routes(member);
    if (member.is_candidate()) {
      out.candidates.push_back({member.alloc->id,
                                member.ready,
                                member.alloc->is_healthy(),
                                !routes.roots.empty(),
                                {routes.addresses.begin(), routes.addresses.end()}});
    } else {
      out.references.insert(member.alloc->id);
      out.references_have_probes |= !routes.roots.empty();
      out.any_outgoing |= !member.current;
    }
    if (!member.ready) continue;
    // Traefik keeps the routers of old and new instances apart if their tags differ.
    std::vector<std::string> names;
    for (const auto& root : routes.roots) names.push_back(root.name());
    for (const auto& instance : member.instances)
      for (const auto& tag : instance.service->tags)
        if (tag.starts_with("traefik.")) names.push_back(tag);
    std::ranges::sort(names);
    route_lists.insert(std::move(names));
    out.in_turns &= routes.in_turns && route_lists.size() == 1;
  }
  return out;
}

}  // namespace

struct ReleaseDuty::Look {
  Setting& s;
  const Logger& log;
  Instant now;
  Step& step;
  model::DeploymentPtr deployment = {};  // of the current version

  bool deploys(const std::string& group) const {
    return deployment && deployment->active() && deployment->groups.contains(group);
  }
  model::Evaluation evaluation(const model::Job& job) const {
    auto out = make_eval(job, model::trigger::kDeploymentWatcher, s);
    out.deployment_id = deployment->id;
    return out;
  }
  void fail(const model::Job& job, const Release& release) const {
    const auto why = "Failed due to requests to " + release.key.group + ": " + release.failure->text;
    LOG(log, warn, "deployment failed", {"deployment_id", deployment->id}, {"reason", why});
    step.events.emplace_back(
        model::DeploymentStatusSet{.deployment = deployment->id,
                                   .status = model::DeploymentStatus::failed,
                                   .description = why,
                                   .revert = deployment->groups.at(release.key.group).auto_revert,
                                   .evals = {evaluation(job)}});
  }
};

void ReleaseDuty::rebuild(const model::StateView& view, Instant now) {
  *this = ReleaseDuty();
  if (!view.record(ingress::kSettingsRecord)) return;
  view.each<Release>([&](const Release& release) { agenda.look_by(release.key.job, now); });
  view.each_deployment([&](const model::DeploymentPtr& deployment) {
    if (deployment->active()) agenda.look_by(deployment->job_key(), now);
  });
}

void ReleaseDuty::on_change(const model::Change& change, const model::StateView& view, Instant now) {
  const auto& fact = change.fact;
  const auto if_followed = [&](const model::JobKey& job) {
    if (const auto known = followed_.find(job); known != followed_.end())
      agenda.look_by(job, std::max(now, known->second.rests_until));
  };
  const auto if_routing = [&](const model::JobKey& job) {
    if (view.record(ingress::kSettingsRecord)) agenda.look_by(job, now);
  };
  if (const auto* alloc = fact.get_if<model::AllocChanged>()) {
    if (!followed_.empty()) if_followed(alloc->alloc->job_key());
  } else if (const auto* service = fact.get_if<model::ServiceChanged>()) {
    if_followed({service->service->ns, service->service->job_id});
  } else if (const auto* deployment = fact.get_if<model::DeploymentChanged>()) {
    if_routing(deployment->deployment->job_key());
  } else if (const auto* job = fact.get_if<model::JobChanged>()) {
    if_routing(model::key(*job->job));
  } else if (const auto* gone = fact.get_if<model::JobRemoved>()) {
    if_routing(gone->job);
  } else if (const auto* record = fact.get_if<model::RecordChanged>()) {
    if (const auto* release = model::contents_of<Release>(*record->record)) agenda.set(release->key.job, now);
  }
}

void ReleaseDuty::note(const NodeId& node, const ingress::ReleaseSample& sample, Instant now) {
  const auto job = followed_.find(sample.key.job);
  if (job == followed_.end()) return;
  const auto judge = job->second.judges.find(sample.key);
  if (judge == job->second.judges.end()) return;
  judge->second.note(node, sample, now);
  agenda.look_by(sample.key.job, std::max(now, job->second.rests_until));
}

void ReleaseDuty::expect_revert(const model::Job& job, const model::StateView& view) {
  const auto current = view.job(model::key(job));
  if (current && ingress::asks_for_ingress(job) && view.record(ingress::kSettingsRecord))
    reverts_.insert_or_assign(model::key(job), Revert{current->version + 1, job});
}

// The revert may have been refused, and another version registered in its place.
bool ReleaseDuty::is_revert(const model::Job& job) const {
  const auto expected = reverts_.find(model::key(job));
  return expected != reverts_.end() && expected->second.version == job.version &&
         std::ranges::none_of(job.groups, [&](const model::TaskGroup& group) {
           return sched::needs_replacement(expected->second.job, job, group.name);
         });
}

// Unset if the group needs no record.
std::optional<Release> ReleaseDuty::next_record(const ReleaseGroup& group, Look& look) {
  const auto& job = group.job;
  const bool deploying = look.deploys(group.group.name);
  if (deploying && group.awaits_record()) {
    if (!is_revert(job)) return first_record(group, look.s.now);
    auto out = group.stored != nullptr
                   ? closed_record(group, look.deployment.get())
                   : Release{.key = {model::key(job), group.group.name}, .stage = ReleaseStage::passed};
    out.revert = job.job_modify_index;
    return out;
  }
  if (group.stored == nullptr || group.policy.check == ingress::ReleaseCheck::off) return std::nullopt;
  if (!deploying || !group.is_at(ReleaseStage::judging)) return closed_record(group, look.deployment.get());
  auto& judge = followed_[model::key(job)].judges[group.stored->key];
  auto out =
      judge.step(*group.stored,
                 facts_for_judge(group, look.deployment->groups.at(group.group.name), look.s.now), look.now);
  if (out.failure) out.failed_at = {look.s.now};
  if (const auto next = judge.next_deadline()) agenda.look_by(model::key(job), *next);
  return out;
}

// The first look of a leader cannot know what the scheduler has waited for, so it assumes a hold.
void ReleaseDuty::release_holds(const model::Job& job, Look& look) {
  std::set<std::string> holds;
  bool has_older = false;
  std::int64_t allocs = 0;
  for (const auto& one : job.groups) {
    if (!look.deploys(one.name) || !model::asks_for_ingress(one)) continue;
    const ReleaseGroup group(look.s.view, job, one);
    const auto hold = ingress::hold_of(group);
    allocs += std::ssize(group.members);
    if (hold.undecided) holds.insert("undecided " + one.name);
    if (hold.replaces_none) holds.insert("replaces none " + one.name);
    if (hold.keeps_one) holds.insert("keeps one " + one.name);
    has_older |= group.is_at(ReleaseStage::judging) ||
                 !std::ranges::all_of(group.members, &ingress::ReleaseMember::current);
  }
  const auto key = model::key(job);
  followed_[key].rests_until = look.now + allocs * kRestPerAlloc;
  if (!holds.empty()) agenda.look_by(key, look.now + kHoldsLookedAt);
  const auto before = std::exchange(followed_[key].holds, holds);
  if (before ? std::ranges::includes(holds, *before) : !has_older) return;
  look.step.events.emplace_back(model::EvalsUpdated{.evals = {look.evaluation(job)}});
  look.step.released.push_back(look.deployment->id);
}

void ReleaseDuty::look_at(const model::JobKey& key, Look& look) {
  const auto& view = look.s.view;
  const auto job = view.job(key);
  const bool routed = job && !job->stop && ingress::asks_for_ingress(*job);
  look.deployment = routed ? ingress::current_deployment(view, *job) : nullptr;
  const bool active = look.deployment && look.deployment->active();
  if (!active) followed_.erase(key);
  if (const auto revert = reverts_.find(key);
      revert != reverts_.end() && (!job || job->version > revert->second.version ||
                                   (job->version == revert->second.version && job->stable)))
    reverts_.erase(revert);

  model::IngressChanged write;
  std::set<std::string> kept;
  std::optional<Release> failed;
  for (const auto& one : routed ? std::span(job->groups) : std::span<const model::TaskGroup>()) {
    if (!model::asks_for_ingress(one)) continue;
    const ReleaseGroup group(view, *job, one);
    const auto next = next_record(group, look);
    if (!next) continue;
    kept.insert(one.name);
    if (group.stored == nullptr || *next != *group.stored) write.records.records.push_back(record_of(*next));
    if (next->failure && next->key.version == job->job_modify_index && look.deploys(one.name)) failed = next;
  }
  for (const auto* release : ingress::releases_of(view, key))
    if (!kept.contains(release->key.group))
      write.records.removed.push_back(ingress::release_record_key(key, release->key.group));

  const auto before = look.step.events.size();
  if (!write.records.records.empty() || !write.records.removed.empty())
    look.step.events.emplace_back(std::move(write));
  else if (failed)  // only once the record is stored, so that the failure outlasts a change of the leader
    look.fail(*job, *failed);
  const bool awaits_outcome = look.step.events.size() > before;
  if (active && !failed) release_holds(*job, look);
  if (awaits_outcome) agenda.await_outcome(key);
}

ReleaseDuty::Step ReleaseDuty::advance(Setting& s, const Logger& log, Instant now) {
  Step step;
  Look look{s, log, now, step};
  for (const auto& key : agenda.take_due(now)) look_at(key, look);
  return step;
}

}  // namespace core::server
