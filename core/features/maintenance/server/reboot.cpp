// SPDX-License-Identifier: MPL-2.0
// The leader's steps of a reboot.
#include <algorithm>
#include <map>

#include "core/base/limits.h"
#include "core/features/maintenance/server/conductor.h"
#include "core/features/maintenance/server/node_work.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "core/sched/rebalance.h"
#include "core/sched/scheduler.h"

namespace core::maintenance {
namespace {

bool is_leaving(const model::StateView& view, const model::Allocation& alloc) {
  return alloc.server_terminal() || alloc.desired_transition.migrate.value_or(false) ||
         (alloc.desired_transition.surge.value_or(false) && !sched::has_failed_to_leave(view, alloc));
}

// One that waits for a person could hold the reboot up for ever.
bool goes_on_by_itself(const model::DeploymentPtr& deployment) {
  return deployment->status == model::DeploymentStatus::running &&
         std::ranges::none_of(deployment->groups, [](const auto& group) {
           return group.second.awaits_promotion() && !group.second.auto_promote;
         });
}

class Reboot final : Conductor {
 public:
  explicit Reboot(server::Turn& turn) : Conductor(turn) {}

  NextStep next() {
    if (campaign_.stage == Stage::parting) return part_replicas();
    if (campaign_.stage == Stage::ending) {
      auto reopening = reopen_node();
      return reopening ? std::move(*reopening)
                       : enter(campaign_.error.empty() ? Stage::cancelled : Stage::failed, campaign_.error);
    }
    if (campaign_.current.empty()) return choose();
    const auto* status = status_of(machine());
    if (status == nullptr) return give_up(machine().name + " no longer takes part");
    if (campaign_.step == Step::handing_over) return hand_over(*status);
    if (campaign_.step == Step::restarting) return await_boot(*status);
    auto waiting = reopen_node();
    if (!waiting) waiting = await_recovery(campaign_.request.timeout);
    return waiting ? std::move(*waiting) : end_turn();
  }

 private:
  const Current& machine() const { return campaign_.current.front(); }
  NextStep give_up(const std::string& why) override { return enter(Stage::ending, why); }

  // A machine that has booted since the beginning needs no turn, whoever has rebooted it.
  NextStep choose() {
    auto waiting = machines_of(view_, servers_);
    std::erase_if(waiting, [&](const Machine* one) {
      return one->booted > campaign_.began ||
             (campaign_.request.only_required && !one->status.reboot_required) ||
             (one->status.server.empty() && !is_up(one));
    });
    if (waiting.empty()) return enter(Stage::parting);
    if (const auto amiss = check_servers(servers_); !amiss.empty()) return await(amiss);
    const auto node = view_.node(waiting.front()->status.node);
    campaign_.made_ineligible = node && !node->drain && node->eligibility == model::Eligibility::eligible;
    return begin_turn({waiting.front()}, Step::handing_over);
  }

  std::optional<NextStep> set_eligibility(model::Eligibility wanted) {
    const auto node =
        campaign_.made_ineligible && !campaign_.current.empty() ? view_.node(machine().node) : nullptr;
    if (!node || node->drain || node->eligibility == wanted) return std::nullopt;
    return writing(prepare(server::SetEligibility{node->id, wanted}, turn_.s));
  }
  std::optional<NextStep> reopen_node() { return set_eligibility(model::Eligibility::eligible); }

  // Each runs on until its replacement is healthy.
  NextStep replace_instances(const std::vector<model::AllocPtr>& allocs) {
    model::AllocTransitionsSet event;
    std::map<model::JobKey, model::JobPtr> jobs;
    for (const auto& alloc : allocs) {
      event.allocs[alloc->id].surge = event.allocs[alloc->id].elsewhere = true;
      jobs.emplace(alloc->job_key(), view_.job(alloc->job_key()));
    }
    for (const auto& [key, job] : jobs)
      event.evals.push_back(make_eval(*job, model::trigger::kAllocStop, turn_.s));
    turn_.lasts("waiting");
    return {std::move(event)};
  }

  std::string check_at_rest(const NodeId& node) const {
    for (const auto& alloc : view_.pick_on(node, model::holds_room)) {
      if (is_leaving(view_, *alloc))
        return "an instance of " + service_name(*alloc) + " has not been replaced";
      if (std::ranges::any_of(view_.deployments_of(alloc->job_key()), goes_on_by_itself))
        return "job " + alloc->job_id.text + " is being deployed";
    }
    const auto moves = model::moves_off(view_, node);
    return moves.empty() ? "" : moves.front().label() + " is being moved";
  }

  // The id of a move is stored before it begins, so that no leader repeats one that has failed.
  NextStep move_volume(const model::VolumeMove& move) {
    if (!campaign_.move.empty() && !model::find_volume_move(view_, campaign_.move_ns, campaign_.move) &&
        campaign_.move_ns == move.ns) {
      auto prepared =
          prepare(server::MoveVolume{move.ns, move.volumes.front().id, campaign_.move, move.target}, turn_.s);
      return prepared.ok() ? writing(std::move(prepared)) : await(prepared.error().detail);
    }
    campaign_.move_ns = move.ns;
    campaign_.move = make_uuid(turn_.s.rng);
    return store();
  }

  NextStep hand_over(const MachineStatus& status) {
    if (auto closing = set_eligibility(model::Eligibility::ineligible)) return std::move(*closing);
    if (const auto move = model::find_volume_move(view_, campaign_.move_ns, campaign_.move);
        move && move->failed())
      return give_up(move->label() + " could not move to its standby: " + move->reason);
    if (!status.node.empty()) {
      if (const auto amiss = check_at_rest(status.node); !amiss.empty()) return await(amiss);
      const auto work = work_on(view_, status.node, turn_.s.rng);
      if (!work.instances.empty()) return replace_instances(work.instances);
      if (!work.volumes.empty()) return move_volume(work.volumes.front());
    }
    if (const auto amiss = check_servers(servers_); !amiss.empty()) return await(amiss);
    if (auto leaving = hand_over_leadership(status)) return std::move(*leaving);
    return enter(Step::restarting);
  }

  NextStep await_boot(const MachineStatus& status) {
    if (status.boot != machine().boot) return enter(Step::recovering);
    const auto failure = campaign_.failure_of(status, Verb::reboot);
    if (!failure.empty()) return give_up(failure);
    return await(status.name + (status.awaits_packages ? " is installing packages" : " is not back"));
  }

  // Crowded replicas are no reason to call the reboot failed; `doctor` names them.
  NextStep part_replicas() {
    if (turn_.in_stage >= campaign_.request.timeout) return enter(Stage::done);
    if (!campaign_.baseline.jobs.empty()) {
      const auto is_moving = [&](const Baseline::Job& one) {
        return std::ranges::any_of(view_.pick_of(one.job, model::is_live),
                                   [&](const auto& alloc) { return is_leaving(view_, *alloc); });
      };
      if (std::ranges::any_of(campaign_.baseline.jobs, is_moving)) return {.awaits_allocs = true};
    }
    const auto options = sched::options_of(model::scheduler_config(view_, model::default_scheduler_config()));
    std::vector<model::AllocPtr> allocs;
    bool is_noted = true;
    for (const auto& move : sched::part_replicas(view_, limits::kRebalanceMovesMax, options, turn_.s.rng)) {
      allocs.push_back(move.alloc);
      if (std::ranges::count(campaign_.baseline.jobs, move.alloc->job_key(), &Baseline::Job::job) > 0)
        continue;
      campaign_.baseline.jobs.push_back({move.alloc->job_key()});
      is_noted = false;
    }
    return allocs.empty() ? enter(Stage::done) : is_noted ? replace_instances(allocs) : store();
  }
};

}  // namespace

NextStep next_in_reboot(server::Turn& turn) { return Reboot(turn).next(); }

}  // namespace core::maintenance
