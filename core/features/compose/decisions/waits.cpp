// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/waits.h"

#include <algorithm>
#include <format>

#include "core/base/text/join.h"
#include "core/health/problems.h"
#include "core/model/alloc/task_end.h"
#include "core/model/job/turn_wait.h"

namespace core::compose {
namespace {

// For a state that no deadline of the cluster ends. Room may be freed, or a node return, within this time.
constexpr Duration kBriefPatience = 10s;
// A script resumes or promotes a deployment within this time, and the servers elect a leader.
constexpr Duration kActionPatience = 30s;
// A service that was healthy may recover, and a replacement that is due so soon is waited for.
constexpr Duration kRecoveryPatience = 1min;
// For a state of which nothing bad is known, such as the queue of a busy scheduler.
constexpr Duration kLongPatience = 10min;

Wait stalled_wait(std::string subject, std::string detail, Duration patience, std::string remedy = "") {
  return {Wait::Kind::stalled, std::move(subject), std::move(detail), patience, std::move(remedy)};
}

Wait down_node_wait(const std::string& node) {
  return {Wait::Kind::unplaced, "node " + node + ", which is down", "", kBriefPatience,
          "Start that machine again, or repair its connection to the servers."};
}

std::string last_message(const model::TaskState& task) {
  return task.events.empty() ? "" : task.events.back().display_message;
}

// Unset if all tasks run and pass their checks.
std::optional<Wait> container_wait(const model::Allocation& alloc) {
  constexpr auto kKind = Wait::Kind::progressing;
  const auto tasks = alloc.task_states.unpack();
  if (tasks.empty()) return Wait{kKind, "node " + alloc.node_name + " to create its container"};
  for (const auto& [name, task] : tasks) {
    if (task.state != model::TaskStatus::pending) continue;
    if (task.restarts > 0) return Wait{kKind, "its container to start again", model::end_of(task)};
    return Wait{kKind, "its container to start on node " + alloc.node_name, last_message(task)};
  }
  for (const auto& [name, task] : tasks)
    for (const auto& check : task.checks)
      return Wait{kKind,
                  check.check.empty() ? "its registration" : "its check " + quoted(check.check) + " to pass",
                  check.output};
  return std::nullopt;
}

// Finds the first thing that one group waits for.
class GroupWaits {
 public:
  GroupWaits(const Progress& now, const Circumstances& around, const model::TaskGroup& group)
      : now_(now), around_(around), group_(group), job_(health::job_argument(key(now.job))) {
    for (const auto& alloc : now.allocs)
      if (alloc.task_group == group.name) allocs_.push_back(&alloc);
  }

  Wait first() const {
    for (const auto find :
         {&GroupWaits::stopping, &GroupWaits::starting, &GroupWaits::paused, &GroupWaits::blocked,
          &GroupWaits::node_down, &GroupWaits::failed, &GroupWaits::fetching, &GroupWaits::release_check,
          &GroupWaits::promotion, &GroupWaits::queued})
      if (auto wait = (this->*find)()) return std::move(*wait);
    return stalled_wait("the deployment to go on", "", kLongPatience,
                        "To have the scheduler look at the project again: nomad job eval " + job_);
  }

 private:
  using Found = std::optional<Wait>;

  bool deploys() const { return now_.deployment && now_.deployment->active(); }
  std::string deployment_command(const char* verb) const {
    return std::format("nomad deployment {} {}", verb,
                       health::job_argument({now_.job.ns, {now_.deployment->id.text.substr(0, 8)}}));
  }

  Found stopping() const {
    for (const auto* alloc : allocs_) {
      if (!is_stopping(*alloc) || any_held_by_silence()) continue;
      const auto grace = std::ranges::max_element(group_.tasks, {}, &model::Task::kill_timeout)->kill_timeout;
      return Wait{Wait::Kind::progressing, "its old container on node " + alloc->node_name + " to stop",
                  "its stop_grace_period is " + format_duration(grace)};
    }
    return std::nullopt;
  }

  static bool is_silent(const model::Allocation& alloc) {
    return alloc.client_status == model::ClientStatus::unknown;
  }

  static bool is_stopping(const model::Allocation& alloc) {
    return alloc.server_terminal() && !alloc.client_terminal() && !is_silent(alloc);
  }

  // Only the servers know whether the allocation that a start waits for is on a node that does not answer.
  bool is_held_by_silence(const model::Allocation& alloc) const {
    return std::ranges::any_of(around_.causes, [&](const health::Cause& cause) {
      return cause.alloc == alloc.id && cause.kind == health::CauseKind::start_stuck &&
             health::examine(alloc, around_.time).held;
    });
  }
  bool any_held_by_silence() const {
    return std::ranges::any_of(allocs_, [&](const auto* alloc) { return is_held_by_silence(*alloc); });
  }

  Found starting() const {
    const bool migrates = std::ranges::any_of(now_.job.groups, [&](const model::TaskGroup& other) {
      return std::ranges::count(other.depends_on, group_.name + ":complete") > 0;
    });
    for (const auto* alloc : allocs_) {
      if (alloc->terminal() || is_silent(*alloc) || alloc->job_version != now_.job.version) continue;
      auto wait = container_wait(*alloc);
      if (wait && is_held_by_silence(*alloc))
        return stalled_wait(wait->subject, wait->detail, kActionPatience,
                            "Start the machine that it waits for.");
      if (!wait && migrates) return Wait{Wait::Kind::progressing, "its container to exit"};
      // The node's verdict on its health ends the wait, unless that has been given already.
      if (!alloc->health.healthy)
        if (wait || deploys())
          return wait ? wait : Wait{Wait::Kind::progressing, "its container to keep running"};
      if (wait || alloc->is_unhealthy())
        return stalled_wait("its container to recover", health::examine(*alloc, around_.time).text,
                            alloc->is_unhealthy() ? kActionPatience : kRecoveryPatience, logs_remedy());
    }
    return std::nullopt;
  }

  std::string logs_remedy() const {
    return "Look for the cause with 'nomad compose logs " + group_.name +
           "', and run 'nomad compose up' again.";
  }

  Found paused() const {
    if (!deploys() || now_.deployment->status != model::DeploymentStatus::paused) return std::nullopt;
    return stalled_wait("the deployment, which is paused", "", kActionPatience,
                        "If it is meant to go on: " + deployment_command("resume"));
  }

  Found blocked() const {
    const model::Evaluation* newest = nullptr;
    for (const auto& eval : around_.evals)
      if (eval.status == model::EvalStatus::blocked &&
          (newest == nullptr || newest->create_index < eval.create_index))
        newest = &eval;
    if (newest == nullptr) return std::nullopt;
    if (around_.scheduler_paused) return scheduler_wait(true);
    if (const auto metric = newest->failed_groups.find(group_.name); metric != newest->failed_groups.end())
      return unplaced(metric->second);
    const auto texts = newest->waits_for.find(group_.name);
    return texts == newest->waits_for.end() ? Found() : dependencies(texts->second);
  }

  // A container that stops keeps its ports and its memory until it has ended, also one of a removed service.
  Wait unplaced(const model::AllocMetric& metric) const {
    for (const auto& alloc : now_.allocs)
      if (is_stopping(alloc))
        return {Wait::Kind::progressing, "room, while " + alloc.task_group + " stops",
                model::failure_text(metric)};
    return {Wait::Kind::unplaced, "a node that can run it", model::failure_text(metric), kBriefPatience};
  }

  bool is_ill(const model::TaskGroup& sibling) const {
    return now_.down_node(sibling) || now_.failed_instance(sibling) != nullptr ||
           std::ranges::any_of(now_.allocs, [&](const model::Allocation& alloc) {
             return alloc.task_group == sibling.name && !alloc.terminal() &&
                    (alloc.is_unhealthy() || container_wait(alloc));
           });
  }

  // It is said at once, since the deployment gives an ill container minutes to pass its checks. Not for a
  // sibling that this version has replaced: the others would then fail like it.
  std::string turn_remedy(const std::string& sibling) const {
    const bool is_replaced = std::ranges::any_of(now_.allocs, [&](const model::Allocation& alloc) {
      return alloc.task_group == sibling && alloc.create_index > now_.job.job_modify_index;
    });
    if (is_replaced) return "";
    return std::format(
        ". If {0} cannot be repaired, and the others can do without it while one of them restarts, add "
        "'--scale {0}=0' to 'nomad compose up'",
        sibling);
  }

  Wait dependencies(const std::vector<std::string>& texts) const {
    Wait out{Wait::Kind::following, ""};
    std::vector<std::string> parts;
    for (const auto& text : texts) {
      const auto wanted = model::read_group_wait(text);
      if (!wanted) return stalled_wait("the job " + text, "", kLongPatience);
      if (model::is_turn_wait(text)) {
        out.detail = "services with one image and a volume each are replaced one at a time";
        if (const auto* sibling = now_.job.group(wanted->group); sibling != nullptr && is_ill(*sibling))
          out.detail += turn_remedy(sibling->name);
      }
      if (std::ranges::count(out.awaited, wanted->group) > 0) continue;
      out.awaited.push_back(wanted->group);
      parts.push_back(wanted->group + (wanted->state == model::GroupState::started   ? " to start"
                                       : wanted->state == model::GroupState::healthy ? " to be healthy"
                                                                                     : " to complete"));
    }
    out.subject = join(parts, " and ");
    return out;
  }

  Found node_down() const {
    const auto node = now_.down_node(group_);
    return node ? down_node_wait(*node) : Found();
  }

  Found failed() const {
    const auto* alloc = now_.failed_instance(group_);
    if (alloc == nullptr) return std::nullopt;
    const auto cause = health::examine(*alloc, around_.time).text;
    const auto followup = std::ranges::find(around_.evals, *alloc->followup_eval, &model::Evaluation::id);
    if (followup == around_.evals.end() || followup->terminal())
      return stalled_wait("a repair", cause, kActionPatience, logs_remedy());
    const auto left = std::max<Duration>(followup->wait_until.at - around_.time, 0s);
    return Wait{left > kRecoveryPatience ? Wait::Kind::stalled : Wait::Kind::progressing,
                "its failed container to be replaced",
                std::format("that is due in {}; {}",
                            format_duration(std::chrono::ceil<std::chrono::seconds>(left)), cause),
                kBriefPatience, "To replace it now: nomad job eval -force-reschedule " + job_};
  }

  Found fetching() const {
    for (const auto* alloc : allocs_) {
      if (alloc->terminal() || alloc->job_version == now_.job.version ||
          !alloc->desired_transition.prefetch.value_or(false))
        continue;
      const auto done = model::prefetched_of(alloc->task_states.unpack());
      if (!done || done->job_modify_index != now_.job.job_modify_index.value)
        return Wait{Wait::Kind::progressing, "node " + alloc->node_name + " to pull its new image"};
    }
    return std::nullopt;
  }

  // The leader ends the check, however long its `monitor` is.
  Found release_check() const {
    if (!deploys() || !around_.checking.contains(group_.name)) return std::nullopt;
    return Wait{Wait::Kind::progressing, "the check of its new release"};
  }

  // The canaries of all groups are promoted together.
  Found promotion() const {
    if (!deploys()) return std::nullopt;
    const auto& groups = now_.deployment->groups;
    const auto own = groups.find(group_.name);
    if (own == groups.end() || !own->second.awaits_promotion() || own->second.placed_canaries.empty())
      return std::nullopt;
    std::vector<std::string> others;
    for (const auto& [name, other] : groups) {
      if (!other.awaits_promotion()) continue;
      if (!other.auto_promote)
        return stalled_wait("the promotion of its new containers", "", kActionPatience,
                            "If they do well: " + deployment_command("promote"));
      if (name != group_.name &&
          (other.healthy_allocs < other.desired_canaries || around_.checking.contains(name)))
        others.push_back(name);
    }
    if (others.empty()) return std::nullopt;
    return Wait{.kind = Wait::Kind::following,
                .subject = std::format("the new containers of {} to be healthy too", join(others, " and ")),
                .awaited = others};
  }

  Found queued() const {
    const bool any = std::ranges::any_of(around_.evals, [&](const model::Evaluation& eval) {
      return eval.status == model::EvalStatus::pending && eval.wait_until.at <= around_.time;
    });
    return any ? scheduler_wait(around_.scheduler_paused) : Found();
  }

  const Progress& now_;
  const Circumstances& around_;
  const model::TaskGroup& group_;
  std::string job_;  // as commands take it
  std::vector<const model::Allocation*> allocs_;
};

}  // namespace

std::vector<Wait> waits_of(const Progress& now, const Circumstances& around,
                           const std::set<std::string>& services, bool until_started) {
  std::vector<std::string> open;
  for (const auto& group : now.job.groups) {
    const auto stage = now.stage(group);
    const bool arrived = is_ready(stage) || (until_started && stage == Stage::started);
    if (has_service(group, services) &&
        (!arrived || (group.count != 0 && now.is_awaited_by(group, services))))
      open.push_back(group.name);
    else if (!until_started && around.checking.contains(group.name))
      open.push_back(group.name);  // it is healthy, but the deployment does not end
  }
  std::vector<Wait> out;
  for (std::size_t i = 0; i < open.size(); ++i) {
    const auto* group = now.job.group(open[i]);
    if (group == nullptr) continue;
    auto& wait = out.emplace_back(GroupWaits(now, around, *group).first());
    wait.service = group->name;
    for (const auto& name : wait.awaited)
      if (std::ranges::count(open, name) == 0) open.push_back(name);
  }
  if (!out.empty()) return out;
  // All services have arrived. A group without allocations finds what concerns the deployment as a whole.
  const model::TaskGroup none;
  return {GroupWaits(now, around, none).first()};
}

Wait scheduler_wait(bool paused) {
  if (!paused)
    return stalled_wait("the scheduler", "", kLongPatience,
                        "See its settings: nomad operator scheduler get-config");
  return stalled_wait(
      "the scheduler, which is paused", "", kBriefPatience,
      "If it is meant to work again: nomad operator scheduler set-config -pause-eval-broker=false");
}

Wait servers_wait(const std::string& error) {
  return stalled_wait("the servers to answer", error, kActionPatience,
                      "Check them with 'nomad server members'.");
}

Wait stop_wait(const model::Allocation& alloc, const std::string& service) {
  return {.subject = "its container on node " + alloc.node_name + " to stop",
          .detail = "it is killed after its stop_grace_period",
          .service = service};
}

Wait restart_wait(const model::Allocation& alloc, const std::string& service,
                  const model::TaskState& before) {
  const auto task = alloc.task_states.unpack()[service];
  auto out = task.state == model::TaskStatus::running
                 ? stop_wait(alloc, service)
                 : Wait{.subject = "its container to start again", .detail = last_message(task)};
  // The restart that was asked for counts too. Each further one follows a start that has failed.
  if (task.restarts > before.restarts + 1)
    out = stalled_wait("its container to start again", model::end_of(task), kBriefPatience);
  if (alloc.client_status == model::ClientStatus::unknown) out = down_node_wait(alloc.node_name);
  out.service = service;
  return out;
}

}  // namespace core::compose
