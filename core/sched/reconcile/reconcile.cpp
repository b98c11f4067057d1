// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/reconcile.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/model/alloc/absence.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/job/properties.h"
#include "core/sched/reconcile/changes.h"
#include "core/sched/reconcile/everywhere.h"
#include "core/sched/reconcile/leases.h"
#include "core/sched/reconcile/names.h"
#include "core/sched/reconcile/reschedule.h"
#include "core/sched/reconcile/returning.h"

namespace core::sched {
namespace {

using model::Allocation;
using model::AllocPtr;
using model::ClientStatus;
using model::Job;

bool node_gone(const Fleet& fleet, const NodeId& id) {
  const auto host = fleet.find(id);
  return !host || fleet.hosts()[*host].away;
}

// Whether the allocation is of an older version, or of an earlier job with the same name.
bool is_older(const Allocation& alloc, const Job& job) {
  return alloc.job_version < job.version || is_of_purged_job(alloc, job);
}

std::pair<std::uint64_t, std::string_view> by_name(const AllocPtr& alloc) {
  return {model::name_index(alloc->name).value_or(~std::uint64_t{0}), alloc->id.text};
}
// Reads each name once, and no id. REQUIRES: they are in the order of their ids.
void sort_by_name(std::vector<AllocPtr>& allocs) {
  std::vector<std::pair<std::uint64_t, std::size_t>> order;
  order.reserve(allocs.size());
  for (const auto& alloc : allocs) order.emplace_back(by_name(alloc).first, order.size());
  std::sort(order.begin(), order.end());
  auto unsorted = std::exchange(allocs, {});
  allocs.reserve(order.size());
  for (const auto& [name, at] : order) allocs.push_back(std::move(unsorted[at]));
}

class GroupPass {
 public:
  GroupPass(const Job& job, std::size_t index, const Setting& setting, Reconciled& out)
      : job_(job), group_(job.groups[index]), setting_(setting), out_(out), names_(job.id, group_.name) {
    work_.group = &group_;
    work_.index = index;
  }

  GroupWork run(const std::vector<AllocPtr>& allocs) {
    const auto given_up = settle(allocs);
    for (const auto& alloc : allocs) {
      work_.known = work_.known || is_current(*alloc, job_);
      if (given_up.contains(alloc->id)) continue;
      if (alloc->is_canary())
        sort_in_canary(alloc);
      else
        sort_in(alloc);
    }
    sort_in_surging(allocs);
    for (auto* list : {&kept_, &migrating_, &lost_, &away_, &failed_, &left_}) sort_by_name(*list);
    forget_before_stop();
    if (stands_still(group_, setting_))
      std::stable_sort(left_.begin(), left_.end(),
                       [](const auto& a, const auto& b) { return version_order(*a) > version_order(*b); });
    give_way();
    remove_surplus();
    await_rescheduling();
    for (const auto& alloc : kept_) update(alloc);
    // One whose node is away has not shown that the new version works, and keeps its place meanwhile.
    work_.unsettled += std::ranges::count_if(waited_for_, [&](const AllocPtr& alloc) {
      return is_deployed(*alloc, setting_) && !alloc->is_healthy();
    });
    const auto count = static_cast<std::size_t>(std::max<std::int64_t>(0, group_.count.value_or(1)));
    replace(count - std::min(count, kept_.size() + migrating_.size() + waited_for_.size()));
    // The command of `compose run` may be a migration, and even a pending allocation may have begun it.
    if (work_.known && properties_of(job_).runs_at_most_once)
      std::erase_if(work_.place, [](const Place& place) { return !place.reschedule; });
    stop_surged();
    return std::move(work_);
  }

 private:
  // Where an allocation has come back and shares its place with its replacement, stops one of the two.
  // Returns those that are stopped.
  std::set<AllocId> settle(const std::vector<AllocPtr>& allocs) {
    auto settled = settle_returned(job_, allocs, setting_.view());
    std::set<AllocId> out;
    for (const auto& alloc : settled.gone)
      if (out.insert(alloc->id).second) out_.stops.push_back({alloc, model::desired::kReconnected});
    for (auto& alloc : settled.back)
      if (!out.contains(alloc->id)) out_.back.push_back(std::move(alloc));
    return out;
  }

  void sort_in(const AllocPtr& alloc) {
    if (alloc->terminal() && is_of_purged_job(*alloc, job_)) return;
    if (alloc->terminal() && is_older(*alloc, job_) && runs_again(*alloc, job_, group_)) return;
    if (!alloc->terminal()) {
      if (node_gone(setting_.fleet, alloc->node_id))
        sort_in_gone(alloc);
      else if (alloc->client_status == ClientStatus::unknown)
        wait_for(alloc);  // its node is back, and will report its state
      else if (alloc->desired_transition.surge.value_or(false))
        surging_.push_back(alloc);
      else if (alloc->desired_transition.migrate.value_or(false))
        migrating_.push_back(alloc);
      else if (alloc->desired_transition.force_reschedule.value_or(false))
        failed_.push_back(alloc);
      else
        kept_.push_back(alloc);
    } else if (!alloc->next_allocation->empty()) {
      return;  // it was replaced
    } else if (job_.ends() ? ran_successfully(*alloc) : has_completed(*alloc, group_)) {
      kept_.push_back(alloc);  // done, and stays done
    } else if (!alloc->server_terminal() && alloc->client_status == ClientStatus::failed) {
      sort_in_failed(alloc, kept_, failed_);
    } else if ((model::had_to_go(*alloc) || was_stopped_in_hand_over(*alloc)) &&
               (stands_still(group_, setting_) || !is_older(*alloc, job_) || model::disk_migrates(*alloc))) {
      left_.push_back(alloc);
    }
  }

  // It had no task to interrupt, but is the only link to the data of a migrating disk.
  bool was_stopped_in_hand_over(const Allocation& alloc) const {
    if (alloc.previous_allocation->empty() || !model::disk_migrates(alloc) || alloc.task_states.started() ||
        !alloc.server_terminal())
      return false;
    const auto previous = setting_.view().alloc(*alloc.previous_allocation);
    return !previous || (previous->terminal() && *previous->next_allocation == alloc.id);
  }

  // With migrate.surge, an allocation runs on beside its replacement, which has its name and its place in the
  // count. Until there is one, it counts as any that is about to move.
  void sort_in_surging(const std::vector<AllocPtr>& allocs) {
    const auto before = migrating_.size();
    for (const auto& alloc : surging_) {
      if (stays_after_cancelled_drain(alloc, allocs)) continue;
      AllocPtr successor;
      for (const auto& other : allocs) {
        const bool holds_place =
            !other->server_terminal() && (!other->client_terminal() || other->next_allocation->empty());
        if (other->name == alloc->name && other->create_index > alloc->create_index && holds_place &&
            !other->is_canary() && (!successor || successor->create_index < other->create_index))
          successor = other;
      }
      if (successor)
        surged_.emplace_back(alloc, successor);
      else
        migrating_.push_back(alloc);
    }
    if (migrating_.size() > before) std::ranges::sort(migrating_, {}, &Allocation::id);
  }

  // Without a drain no deadline ends the wait for an unhealthy replacement, so that one is stopped instead.
  bool stays_after_cancelled_drain(const AllocPtr& alloc, const std::vector<AllocPtr>& allocs) {
    const auto node = setting_.view().node(alloc->node_id);
    if (!may_linger(*alloc) || !node || node->drain) return false;
    AllocPtr last = alloc;
    for (const auto& other : allocs)
      if (other->name == alloc->name && other->create_index > last->create_index && !other->is_canary())
        last = other;
    if (last == alloc || !last->is_unhealthy()) return false;
    if (std::erase(kept_, last) + std::erase(failed_, last) > 0)
      out_.stops.push_back({last, model::desired::kNotNeeded});
    else if (!last->server_terminal())
      return false;
    kept_.push_back(alloc);
    return true;
  }

  // The drain's deadline marks an allocation with `migrate`, and ends the wait.
  static bool may_linger(const Allocation& alloc) {
    return alloc.desired_transition.surge.value_or(false) &&
           !alloc.desired_transition.migrate.value_or(false);
  }

  void stop_surged() {
    for (const auto& [alloc, successor] : surged_) {
      const bool scaled_away = names_.take(alloc->name);
      const bool relieved =
          successor->is_healthy() && !successor->terminal() && !node_gone(setting_.fleet, successor->node_id);
      if (scaled_away || relieved || !may_linger(*alloc))
        out_.stops.push_back({alloc, scaled_away ? model::desired::kNotNeeded : model::desired::kMigrating});
    }
  }

  // Canaries are not part of the group's count until they are promoted. If their deployment is no longer
  // active, they are stopped.
  void sort_in_canary(const AllocPtr& alloc) {
    if (alloc->server_terminal()) return;
    const auto stop = [&](const char* why, bool lost = false) { out_.stops.push_back({alloc, why, lost}); };
    const bool failed = alloc->client_status == ClientStatus::failed;
    if (alloc->client_terminal() && !failed) return;
    if (!is_deployed(*alloc, setting_) || !setting_.deployment->active())
      return stop(model::desired::kNotNeeded);
    if (!failed && node_gone(setting_.fleet, alloc->node_id))
      return stop(model::desired::kLost, !lease_lasts(*alloc, setting_));
    if (alloc->desired_transition.migrate.value_or(false)) return stop(model::desired::kMigrating);
    if (failed && !alloc->next_allocation->empty()) return;
    std::vector<AllocPtr> again;
    if (failed)
      sort_in_failed(alloc, work_.canaries, again);
    else
      work_.canaries.push_back(alloc);
    if (again.empty()) return;
    work_.canaries.push_back(alloc);
    work_.place.push_back({.name = alloc->name,
                           .previous = alloc,
                           .stop_previous = model::desired::kRescheduled,
                           .reschedule = true,
                           .canary = true});
  }

  // Drops ended allocations that are older than all running versions: the job was stopped in between, and
  // their places were given up. It may only have been updated, so one whose disk migrates is kept.
  void forget_before_stop() {
    if (left_.empty()) return;
    std::optional<VersionOrder> oldest;
    for (const auto* list : {&kept_, &migrating_, &lost_, &failed_})
      for (const auto& alloc : *list)
        if (!oldest || version_order(*alloc) < *oldest) oldest = version_order(*alloc);
    std::erase_if(left_, [&](const AllocPtr& alloc) {
      return version_order(*alloc) < oldest && !model::disk_migrates(*alloc);
    });
  }

  // Keeps the allocation's place free, unless it was replaced already.
  void wait_for(const AllocPtr& alloc) {
    if (!alloc->next_allocation->empty()) return;
    names_.take(alloc->name);
    waited_for_.push_back(alloc);
  }

  // The allocation may come back with its node. Until then it is replaced, unless the job forbids that.
  void sort_in_away(const AllocPtr& alloc) {
    const auto* policy = reschedule_policy(*alloc);
    const bool never = policy != nullptr && !policy->unlimited.value_or(false) && policy->attempts == 0;
    if (never || !model::absence(*alloc).replace)
      wait_for(alloc);
    else if (alloc->next_allocation->empty())
      away_.push_back(alloc);
  }

  // The node is gone, so the servers cannot stop the allocation. If its client stops it after some time
  // without servers (stop_on_client_after), it keeps its place until its tasks have ended.
  void sort_in_gone(const AllocPtr& alloc) {
    if (may_come_back(alloc, setting_, out_)) return sort_in_away(alloc);
    (lease_lasts(*alloc, setting_) ? kept_ : lost_).push_back(alloc);
  }

  // A failed allocation that may not be rescheduled, or not yet, keeps its place.
  void sort_in_failed(const AllocPtr& alloc, std::vector<AllocPtr>& kept, std::vector<AllocPtr>& failed) {
    const auto& wish = alloc->desired_transition;
    // Allocations of a deployment are rescheduled once the leader has marked them for that
    // (core/leader/deployments.h), and never after the deployment has failed.
    const bool barred = is_deployed(*alloc, setting_) &&
                        !(setting_.deployment->active() && wish.reschedule.value_or(false)) &&
                        !wish.force_reschedule.value_or(false);
    const auto due = barred ? std::nullopt : next_reschedule(*alloc);
    const bool now =
        due && (*alloc->followup_eval == setting_.eval.id || *due - setting_.now <= kRescheduleWindow);
    if (now || wish.force_reschedule.value_or(false)) {
      failed.push_back(alloc);
      return;
    }
    kept.push_back(alloc);
    // If the deployment ended before the leader has marked the allocation, no evaluation would follow.
    if (due || (barred && setting_.deployment->active() && next_reschedule(*alloc)))
      delayed_.emplace_back(alloc, due);
  }

  // A failed allocation that has given up its place in this pass is never rescheduled. If the deployment
  // waited for it, no evaluation would follow that could end the deployment.
  void await_rescheduling() {
    if (delayed_.empty()) return;
    std::set<AllocPtr> staying(kept_.begin(), kept_.end());
    staying.insert(work_.canaries.begin(), work_.canaries.end());
    for (const auto& [alloc, due] : delayed_) {
      if (!staying.contains(alloc)) continue;
      work_.waits = true;
      if (due && !awaited(*alloc)) out_.later.push_back({alloc, *due});
    }
  }

  // Whether a follow-up evaluation will take care of the allocation. The one that it names may never have
  // been written: it is dropped if its plan is accepted only in part.
  bool awaited(const Allocation& alloc) const {
    if (alloc.followup_eval->empty()) return false;
    const auto followup = setting_.view().eval(*alloc.followup_eval);
    return followup && !followup->terminal();
  }

  // A promoted canary replaces the older allocation with the same name at once, because it has been running
  // in addition to the count. So it does if that has failed, and waits to be rescheduled.
  void give_way() {
    const auto alike = [](const AllocPtr& a, const AllocPtr& b) { return a->name == b->name; };
    if (migrating_.empty() && std::adjacent_find(kept_.begin(), kept_.end(), alike) == kept_.end()) return;
    std::map<std::string_view, VersionOrder> newest;
    for (const auto* list : {&kept_, &migrating_})
      for (const auto& alloc : *list)
        if (!alloc->terminal()) newest[alloc->name] = std::max(newest[alloc->name], version_order(*alloc));
    for (auto* list : {&kept_, &migrating_})
      std::erase_if(*list, [&](const AllocPtr& alloc) {
        const bool done = alloc->terminal() && alloc->client_status != ClientStatus::failed;
        if (done || version_order(*alloc) >= newest[alloc->name]) return false;
        out_.stops.push_back({alloc, model::desired::kNotNeeded});
        return true;
      });
  }

  // Stops what exceeds the count, in this order: failed allocations, further ones with the same name, those
  // about to move, and then the highest names.
  void remove_surplus() {
    const auto count = std::max<std::int64_t>(0, group_.count.value_or(1));
    auto surplus = static_cast<std::int64_t>(kept_.size() + migrating_.size()) - count;
    struct Ranked {
      int rank;
      AllocPtr alloc;
    };
    if (surplus <= 0) return;
    std::vector<Ranked> order;
    Names seen(job_.id, group_.name);
    for (const auto* list : {&kept_, &migrating_})
      for (const auto& alloc : *list) {
        const bool bearer = seen.take(alloc->name);
        const bool dead = alloc->client_status == ClientStatus::failed;
        order.push_back({dead ? 0 : !bearer ? 1 : list == &migrating_ ? 2 : 3, alloc});
      }
    std::stable_sort(order.begin(), order.end(), [](const Ranked& a, const Ranked& b) {
      if (a.rank != b.rank) return a.rank < b.rank;
      return by_name(a.alloc) > by_name(b.alloc);
    });
    for (const auto& [rank, alloc] : order) {
      if (surplus-- <= 0) break;
      std::erase(kept_, alloc);
      std::erase(migrating_, alloc);
      if (!alloc->terminal() || alloc->client_status == ClientStatus::failed)
        out_.stops.push_back({alloc, model::desired::kNotNeeded});
    }
  }

  void update(const AllocPtr& alloc) {
    names_.take(alloc->name);
    if (is_current(*alloc, job_)) {
      if (!is_deployed(*alloc, setting_)) return;
      if (alloc->is_unhealthy())
        work_.unhealthy = true;
      else if (!alloc->is_healthy())
        ++work_.unsettled;
      return;
    }
    if (outdated(*alloc))
      work_.replace.push_back(
          {.name = alloc->name, .previous = alloc, .stop_previous = model::desired::kUpdating});
    else if (!alloc->terminal())
      work_.update.push_back(alloc);
  }

  // Most outdated allocations are of the same version, so each version is compared once.
  bool outdated(const Allocation& alloc) {
    if (!alloc.job) return true;
    const auto [known, added] =
        outdated_.try_emplace({alloc.job->create_index, alloc.job->job_modify_index}, false);
    if (added) known->second = needs_replacement(*alloc.job, job_, group_.name);
    return known->second;
  }

  // Fills the `open` places. Replaces failed allocations first, then lost ones, those that are away with
  // their nodes, and those that ended while there was no room for a replacement. New ones fill the rest.
  void replace(std::size_t open) {
    for (const auto& alloc : migrating_) {
      if (!may_linger(*alloc)) out_.stops.push_back({alloc, model::desired::kMigrating});
      names_.take(alloc->name);
      work_.place.push_back({.name = alloc->name, .previous = alloc});
    }
    for (const auto& alloc : failed_) {
      if (open == 0) {
        out_.stops.push_back({alloc, model::desired::kNotNeeded});
        continue;
      }
      --open;
      add(Place{
          .name = {}, .previous = alloc, .stop_previous = model::desired::kRescheduled, .reschedule = true});
    }
    for (const auto& alloc : lost_) {
      out_.stops.push_back({alloc, model::desired::kLost, true});
      if (open == 0) continue;
      out_.stops.back().spared_until = spared_until(*alloc, setting_);
      --open;
      add(Place{.name = {}, .previous = alloc});
    }
    for (const auto& alloc : away_) {
      if (open == 0) break;
      --open;
      add(Place{.name = {}, .previous = alloc});
    }
    for (const auto& alloc : left_) {
      if (open == 0) break;
      --open;
      add(Place{.name = {}, .previous = alloc});
    }
    for (; open > 0; --open) work_.place.push_back({});
    for (auto& place : work_.place)
      if (place.name.empty()) place.name = names_.next();
  }

  // Uses the name of the allocation that is replaced, unless another one has it by now.
  void add(Place place) {
    if (names_.take(place.previous->name)) place.name = place.previous->name;
    work_.place.push_back(std::move(place));
  }

  const Job& job_;
  const model::TaskGroup& group_;
  const Setting& setting_;
  Reconciled& out_;
  Names names_;
  GroupWork work_;
  std::vector<AllocPtr> kept_, migrating_, lost_, failed_;
  std::vector<AllocPtr> surging_;
  std::vector<std::pair<AllocPtr, AllocPtr>> surged_;  // each with its replacement
  std::vector<AllocPtr> away_;        // away with their nodes, and replaced until they are back
  std::vector<AllocPtr> waited_for_;  // away, or about to report: their places stay free for them
  std::vector<AllocPtr> left_;        // ended, and not replaced yet because there was no room
  std::vector<std::pair<AllocPtr, std::optional<WallTime>>> delayed_;  // failed, and rescheduled later
  std::map<std::pair<Index, Index>, bool> outdated_;
};

void stop_all(const std::vector<AllocPtr>& allocs, const Setting& setting, Reconciled& out) {
  for (const auto& alloc : allocs) {
    // A service's failed allocation gives up its place, or it would keep it when the job is run again.
    if (alloc->client_status == ClientStatus::failed && !alloc->server_terminal() && alloc->job &&
        alloc->job->type == model::JobType::service)
      out.stops.push_back({alloc, model::desired::kNotNeeded});
    if (alloc->terminal()) continue;
    const bool lost = node_gone(setting.fleet, alloc->node_id) && !lease_lasts(*alloc, setting);
    out.stops.push_back({alloc, lost ? model::desired::kLost : model::desired::kNotNeeded, lost});
  }
}

// Allocations that were told to stop, but whose node was gone before it could report their end, are lost.
void give_up_waiting(const std::vector<AllocPtr>& allocs, const Setting& setting, Reconciled& out) {
  for (const auto& alloc : allocs)
    if (alloc->server_terminal() && !alloc->client_terminal() && node_gone(setting.fleet, alloc->node_id) &&
        !lease_lasts(*alloc, setting))
      out.stops.push_back({alloc, model::desired::kLost, true});
}

}  // namespace

Reconciled reconcile(const Job* job, const std::vector<AllocPtr>& allocs, const Setting& setting) {
  Reconciled out;
  give_up_waiting(allocs, setting, out);
  await_leases(allocs, setting, out);
  if (!job || job->stop) {
    stop_all(allocs, setting, out);
    return out;
  }
  std::map<std::string, std::vector<AllocPtr>> by_group;
  for (const auto& alloc : allocs) by_group[alloc->task_group].push_back(alloc);
  for (std::size_t i = 0; i < job->groups.size(); ++i) {
    auto own = by_group.extract(job->groups[i].name);
    const auto of_group = own.empty() ? std::vector<AllocPtr>{} : std::move(own.mapped());
    out.groups.push_back(job->everywhere(job->groups[i])
                             ? reconcile_everywhere(*job, i, of_group, setting, out)
                             : GroupPass(*job, i, setting, out).run(of_group));
  }
  for (const auto& [group, left] : by_group) stop_all(left, setting, out);
  return out;
}

}  // namespace core::sched
