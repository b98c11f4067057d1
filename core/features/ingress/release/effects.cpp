// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/effects.h"

#include <algorithm>

#include "core/features/ingress/traffic/wording.h"
#include "core/health/problems.h"

namespace core::ingress {
namespace {

constexpr Duration kWarningListed = 24h;

enum class Standing { serving, reserve, withheld };

// `unrecorded`: a check is due, and the leader has not begun it.
Standing standing_of(const ReleaseGroup& group, const ReleaseMember& member, bool unrecorded) {
  const bool is_new = member.current && member.alloc->create_index > group.job.job_modify_index;
  if (!member.suspect) return unrecorded && is_new ? Standing::withheld : Standing::serving;
  if (is_among(group.stored->admitted, member.alloc->id))
    return group.stored->paused ? Standing::reserve : Standing::serving;
  return is_new && group.is_at(ReleaseStage::judging) ? Standing::withheld : Standing::reserve;
}

void add_withheld(const ReleaseGroup& group, bool deploying, std::set<AllocId>& out) {
  if (group.policy.check == ReleaseCheck::off) return;
  const bool unrecorded = deploying && group.awaits_record();
  const bool is_served = std::ranges::any_of(group.members, [&](const ReleaseMember& member) {
    return member.ready && standing_of(group, member, unrecorded) == Standing::serving;
  });
  for (const auto& member : group.members)
    if (const auto standing = standing_of(group, member, unrecorded);
        standing == Standing::withheld || (standing == Standing::reserve && is_served))
      out.insert(member.alloc->id);
}

// True if an instance of the current version has ended by a failure.
bool has_lost_candidate(const ReleaseGroup& group) {
  const auto failed = group.view.pick_of(model::key(group.job), [&](const model::AllocBrief& alloc) {
    return alloc.client_status == model::ClientStatus::failed &&
           alloc.create_index > group.job.job_modify_index;
  });
  return std::ranges::any_of(failed, [&](const model::AllocPtr& alloc) {
    return alloc->task_group == group.group.name && alloc->job_version == group.job.version;
  });
}

ReleaseWatch watch_of(const ReleaseGroup& group, const NodeId& node, const std::vector<NodeId>& watching) {
  const auto& release = *group.stored;
  const auto is_untried = [&](const ReleaseMember& member) {
    return member.is_candidate() && member.ready && !is_among(release.admitted, member.alloc->id);
  };
  bool needs_reference = !release.has_baseline || std::ranges::any_of(group.members, is_untried);
  ReleaseWatch out{release.key};
  for (const auto& member : group.members) {
    if (!member.is_reference() && !member.is_candidate()) continue;
    const auto routes = group.routes(member);
    auto& instance =
        out.instances.emplace_back(WatchedInstance{member.alloc->id,
                                                   member.is_reference(),
                                                   {member.alloc->create_time},
                                                   {routes.addresses.begin(), routes.addresses.end()}});
    const bool probed =
        instance.old ? !routes.roots.empty() && std::exchange(needs_reference, false) : is_untried(member);
    const auto& own = member.alloc->node_id;
    if (probed && node == (std::ranges::binary_search(watching, own) ? own : watching.front()))
      instance.probes = probes_of(routes, group.policy.paths);
  }
  return out;
}

health::CauseKind cause_of_warning(FindingKind kind) {
  if (kind == FindingKind::slow) return health::CauseKind::requests_slow;
  if (kind == FindingKind::not_found) return health::CauseKind::requests_not_found;
  return kind == FindingKind::redirect_loop ? health::CauseKind::redirect_loop
                                            : health::CauseKind::requests_failing;
}

std::string warning_remedy(const model::StateView& view, const model::JobKey& job, std::uint64_t version) {
  std::optional<std::uint64_t> good;
  view.each<RouteMemory>([&](const RouteMemory& memory) {
    if (memory.route.ns == job.ns && memory.route.job == job.id.text && memory.versions.current == version)
      good = std::max(good, memory.versions.good);
  });
  const auto revert = revert_advice(view.job(job), good);
  return revert.empty() ? "If that is not intended, correct the release or revert it: nomad job history " +
                              health::job_argument(job)
                        : "This may be intended. " + revert;
}

}  // namespace

void withhold_traffic(const model::StateView& view, const model::Job& job, std::vector<Instance>& instances) {
  const auto deployment = current_deployment(view, job);
  std::set<AllocId> withheld;
  for (const auto& group : job.groups) {
    if (!model::asks_for_ingress(group)) continue;
    const bool deploying = deployment && deployment->active() && deployment->groups.contains(group.name);
    const auto* stored = find_release(view, model::key(job), group.name);
    if (deploying || (stored != nullptr && stored->stage != ReleaseStage::passed))
      add_withheld(ReleaseGroup(view, job, group), deploying, withheld);
  }
  for (auto& instance : instances) instance.ready &= !withheld.contains(instance.alloc->id);
}

sched::UpdateHold hold_of(const ReleaseGroup& group) {
  if (group.is_at(ReleaseStage::failed)) return {.undecided = true, .replaces_none = true};
  const bool judging = group.is_at(ReleaseStage::judging);
  if (!judging && !group.awaits_record()) return {};
  sched::UpdateHold out{.undecided = !judging, .keeps_one = true};
  bool any_new = false, all_healthy = true;
  for (const auto& member : group.members) {
    if (group.is_outgoing(member)) out.serving.insert(member.alloc->id);
    if (!judging || !member.is_candidate()) continue;
    const bool admitted = is_among(group.stored->admitted, member.alloc->id) && !group.stored->paused;
    any_new = true;
    all_healthy &= member.alloc->is_healthy();
    out.undecided |= !admitted || !group.stored->watched;
    // The scheduler itself waits for those that are not healthy.
    out.replaces_none |= !admitted && member.alloc->is_healthy();
  }
  if (any_new)
    out.keeps_one = out.undecided || !all_healthy;
  else if (judging)  // a single instance makes room for its successor, once it has been asked
    out.keeps_one = !group.stored->has_baseline || out.serving.size() > 1 || has_lost_candidate(group);
  return out;
}

std::vector<ReleaseWatch> watches_for(const model::StateView& view, const NodeId& node) {
  std::vector<ReleaseWatch> out;
  view.each<Release>([&](const Release& release) {
    const auto job = release.stage == ReleaseStage::judging ? view.job(release.key.job) : nullptr;
    const auto* group = job ? job->group(release.key.group) : nullptr;
    if (group == nullptr || job->job_modify_index != release.key.version) return;
    if (const auto watching = watching_nodes(view); std::ranges::binary_search(watching, node))
      out.push_back(watch_of(ReleaseGroup(view, *job, *group), node, watching));
  });
  return out;
}

std::vector<health::Suspicion> release_problems(const model::StateView& view, WallTime now) {
  std::vector<health::Suspicion> out;
  view.each<Release>([&](const Release& release) {
    if (release.failure || now - release.began.at > kWarningListed) return;
    std::string detail;
    auto worst = FindingKind::unchecked;
    std::uint64_t version = 0;
    for (const auto& warning : release.warnings)
      if (const auto alloc = view.alloc(warning.alloc);
          alloc && !alloc->terminal() && warning.kind != FindingKind::unchecked) {
        detail += (detail.empty() ? "" : "; ") + warning.text;
        worst = std::max(worst, warning.kind);
        version = alloc->job_version;
      }
    if (detail.empty()) return;
    const auto& job = release.key.job;
    const auto& group = release.key.group;
    out.push_back({{.id = health::route_problems_of(job) + "release/" + group,
                    .kind = health::ObjectKind::route,
                    .ns = job.ns,
                    .name = job.id.text,
                    .object_id = "group " + group,
                    .cause = cause_of_warning(worst),
                    .summary = "group " + group + " of job " + job.id.text +
                               (job.ns == "default" ? "" : " in " + job.ns) +
                               ": the new release answers worse than the old one",
                    .detail = detail + "; it began with version " + std::to_string(version),
                    .remedy = warning_remedy(view, job, version)}});
  });
  return out;
}

}  // namespace core::ingress
