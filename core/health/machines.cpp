// SPDX-License-Identifier: MPL-2.0
#include "core/health/machines.h"

#include <algorithm>
#include <format>

#include "core/base/feature.h"
#include "core/health/disks.h"
#include "core/health/feature_table.h"
#include "core/health/problems.h"
#include "core/model/alloc/job_health.h"
#include "core/model/settings/server_conditions.h"

namespace core::health {
namespace {

// A node flaps if it has gone down this often within this time.
constexpr std::size_t kFlaps = 3;
constexpr Duration kFlapWindow = 30min;
// A driver that no task uses may have been removed on purpose.
constexpr Duration kLostDriverShown = 1h;
constexpr Duration kDriverRestart = 10s, kPluginStart = 1min;
// How long a drain may make no progress: if a job that it moves is unwell, if only batch jobs without a
// deadline are left, and in any other case.
constexpr Duration kDrainBlocked = 15s, kDrainEndless = 1min, kDrainIdle = 10min;
constexpr Duration kNodeLooksApart = 5s;

class NodeExamination {
 public:
  NodeExamination(const model::StateView& view, const model::Node& node, const NodePast& past, WallTime now)
      : view_(view), node_(node), past_(past), now_(now) {}

  NodeProblems run() && {
    examine_presence();
    if (node_.away()) return std::move(out_);
    allocs_ = view_.pick_on(node_.id, model::holds_room);
    out_.work += allocs_.size();
    examine_conditions();
    examine_drivers();
    examine_plugins();
    if (node_.drain) examine_drain();
    return std::move(out_);
  }

 private:
  Problem& add(Severity severity, CauseKind cause, const std::string& state, std::string detail,
               std::string remedy, Duration after = {}) {
    out_.all.push_back({identified({.kind = ObjectKind::node,
                                    .name = node_.name,
                                    .object_id = node_.id.text,
                                    .severity = severity,
                                    .cause = cause,
                                    .summary = "node " + node_.name + state,
                                    .detail = std::move(detail),
                                    .remedy = std::move(remedy)}),
                        after});
    return out_.all.back().problem;
  }

  // An agent exits when it cannot write its state.
  std::string last_reported() const {
    const auto severe = std::ranges::find(node_.conditions, true, &model::Condition::severe);
    return severe == node_.conditions.end() ? "" : " It had reported: " + severe->detail;
  }

  void examine_presence() {
    if (node_.away() && node_.eligibility == model::Eligibility::eligible)
      add(Severity::critical, CauseKind::node_down, " in " + node_.datacenter + " sends no heartbeats",
          "Its machine, its agent or its network is down." + last_reported(),
          "Start its agent, or take it out: nomad cluster remove " + node_.name)
          .since = {node_.status_updated_at};
    if (past_.absences.size() < kFlaps || now_ - past_.absences.front() >= kFlapWindow ||
        node_.eligibility != model::Eligibility::eligible)
      return;
    add(Severity::warning, CauseKind::node_flapping, " keeps going down and coming back",
        "It has missed its heartbeats several times within half an hour.",
        "Check its network, its load and its agent's log. Meanwhile: nomad node drain -enable " + short_id());
    out_.look_again = kNodeLooksApart;
  }

  // A machine with both roles is listed once, as a server. While a server's clock is wrong, it may be the
  // leader's, against which all nodes seem wrong.
  void examine_conditions() {
    const auto before = out_.all.size();
    call_hooks(&Feature::health, &FeatureTable::add_node_problems, view_, node_, out_.all);
    if (node_.conditions.empty() && out_.all.size() == before) return;
    auto own = node_.conditions;
    for (const auto& entry : model::server_conditions(view_).servers)
      std::erase_if(own, [&](const model::Condition& one) {
        const auto& server = entry.second;
        if (one.kind == model::ConditionKind::disk_full && disk_stays_with_node(node_, server.conditions))
          return false;
        return model::find_condition(server.conditions, one.kind) != nullptr &&
               (server.name == node_.name || one.kind == model::ConditionKind::clock_wrong);
      });
    for (auto& problem : condition_problems(
             {.kind = ObjectKind::node, .name = node_.name, .object_id = node_.id.text}, own)) {
      if (problem.cause == CauseKind::disk_full) add_disk_cause(node_, problem);
      out_.all.push_back({std::move(problem)});
    }
    out_.look_again = kNodeLooksApart;
  }

  bool is_used(const std::string& driver) const {
    return std::ranges::any_of(allocs_, [&](const model::AllocPtr& alloc) {
      const auto* group = alloc->job && !alloc->terminal() ? alloc->job->group(alloc->task_group) : nullptr;
      return group != nullptr &&
             std::ranges::find(group->tasks, driver, &model::Task::driver) != group->tasks.end();
    });
  }

  void examine_drivers() {
    std::string detail;
    for (const auto& [name, driver] : *node_.drivers) {
      if (driver.detected && driver.healthy) continue;
      const auto lost = past_.lost_drivers.find(name);
      const bool missed = lost != past_.lost_drivers.end() && node_.takes_work() &&
                          (driver.detected || now_ - lost->second < kLostDriverShown);
      if (missed || is_used(name))
        detail += std::format("{}driver {}: {}", detail.empty() ? "" : "; ", name, driver.health_description);
    }
    if (detail.empty()) return;
    add(Severity::warning, CauseKind::driver_unhealthy, " has a driver that does not work", std::move(detail),
        "Start or repair the driver's engine on that machine, for example with `systemctl start docker`. "
        "Until then none of its tasks can start there.",
        kDriverRestart);
    out_.look_again = kNodeLooksApart;
  }

  void examine_plugins() {
    for (const auto* plugins : {&*node_.csi_nodes, &*node_.csi_controllers})
      for (const auto& [id, plugin] : *plugins) {
        if (plugin.healthy || node_.drain) continue;
        add(Severity::warning, CauseKind::plugin_unhealthy, " has a storage plugin that does not work",
            "plugin " + id + ": " + plugin.health_description,
            "Repair the plugin's job: nomad plugin status " + id, kPluginStart);
        return;
      }
  }

  void examine_drain() {
    out_.look_again = kNodeLooksApart;
    auto progress = node_.drain->started_at.at;
    std::pair<Index, AllocId> last_ended;
    view_.each_brief_on(node_.id, [&](const model::AllocBrief& alloc) {
      if (alloc.client_terminal() && alloc.modify_index >= last_ended.first)
        last_ended = {alloc.modify_index, alloc.id()};
    });
    if (const auto ended = view_.alloc(last_ended.second)) progress = std::max(progress, ended->modify_time);
    const auto deadline = node_.drain->force_deadline.at;
    const bool overdue = deadline.set() && now_ - deadline >= kDrainIdle;
    for (const auto& alloc : allocs_) {
      if (!alloc->job || (alloc->job->everywhere(alloc->task_group) && !alloc->server_terminal())) continue;
      const auto* health = model::stored_health(view_, alloc->job_key());
      const bool finishes = alloc->job->ends() && !alloc->server_terminal();
      const bool blocked = !alloc->job->ends() && !alloc->server_terminal() && health != nullptr &&
                           needs_attention(health->health) && health->ready < health->wanted;
      if (finishes && deadline.set()) continue;
      if (now_ - progress < (blocked ? kDrainBlocked : finishes ? kDrainEndless : kDrainIdle)) continue;
      // Who may read nodes need not be allowed to read the job.
      return add_stuck_drain(std::format("allocation {} {}", alloc->id.text.substr(0, 8),
                                         blocked ? "stays until the replacements of its job are healthy"
                                         : finishes
                                             ? "of a batch job still runs, and the drain has no deadline"
                                         : alloc->server_terminal() ? "was told to stop, and has not ended"
                                                                    : "has not been moved"));
    }
    if (overdue)
      add_stuck_drain("its deadline has passed, and its volumes or its data have not been released");
  }

  void add_stuck_drain(std::string detail) {
    add(Severity::warning, CauseKind::drain_stuck, ": its drain is stuck", std::move(detail),
        "Make room for the replacements, or repair their job. To stop what is left although nothing may "
        "replace it: nomad node drain -enable -force " +
            short_id());
  }

  std::string short_id() const { return node_.id.text.substr(0, 8); }

  const model::StateView& view_;
  const model::Node& node_;
  const NodePast& past_;
  WallTime now_;
  std::vector<model::AllocPtr> allocs_;
  NodeProblems out_;
};

}  // namespace

void NodePast::note(const model::Node& before, const model::Node& after, WallTime now) {
  if (!before.away() && after.away() && after.eligibility == model::Eligibility::eligible) {
    absences.push_back(now);
    if (absences.size() > kFlaps) absences.erase(absences.begin());
  }
  const auto works = [](const model::Node& node, const std::string& name) {
    const auto found = node.drivers->find(name);
    return found != node.drivers->end() && found->second.detected && found->second.healthy;
  };
  std::erase_if(lost_drivers, [&](const auto& one) { return !after.drivers->contains(one.first); });
  for (const auto& [name, driver] : *after.drivers)
    if (works(after, name))
      lost_drivers.erase(name);
    else if (works(before, name))
      lost_drivers[name] = now;
}

void NodePast::recall(const Problem& problem, WallTime now) {
  if (problem.cause == CauseKind::node_flapping) absences.assign(kFlaps, now + -kFlapWindow / 2);
}

NodeProblems node_problems(const model::StateView& view, const model::Node& node, const NodePast& past,
                           WallTime now) {
  return NodeExamination(view, node, past, now).run();
}

model::NodePtr present_node(const std::vector<model::NodePtr>& of_one_name) {
  return *std::ranges::max_element(of_one_name, {}, [](const model::NodePtr& node) {
    return std::pair(!node->away(), node->create_index);
  });
}

std::vector<Problem> condition_problems(const Problem& machine, const model::Conditions& conditions) {
  std::vector<Problem> out;
  for (const auto& condition : conditions) {
    auto problem = machine;
    const auto set = [&](CauseKind cause, const char* state, std::string remedy) {
      problem.cause = cause;
      problem.summary = std::format("{} {}: {}", to_word(machine.kind), machine.name, state);
      problem.remedy = std::move(remedy);
    };
    using model::ConditionKind;
    if (condition.kind == ConditionKind::disk_full && condition.severe)
      set(CauseKind::disk_full, "its disk is nearly full, or not writable",
          "If the file system has failed, read the kernel's log. " + disk_remedy(condition.subject));
    else if (condition.kind == ConditionKind::disk_full)
      set(CauseKind::disk_full, "its disk is nearly full", disk_remedy(condition.subject));
    else if (condition.kind == ConditionKind::inodes_full)
      set(CauseKind::disk_full, "its disk is nearly full",
          "Delete files there. On that machine, this shows the folders with the most: du -x --inodes -d 3 "
          "\"$(stat -c %m " +
              as_shell_word(condition.subject) + ")\" | sort -n | tail");
    else if (condition.kind == ConditionKind::clock_wrong)
      set(CauseKind::clock_wrong, "its clock is wrong",
          "Run a time service on all machines: timedatectl set-ntp true");
    else if (condition.kind == ConditionKind::firewall)
      set(CauseKind::firewall_failed, "its firewall rules cannot be applied",
          "Read its agent's log on that machine: journalctl -u nomad -p warning");
    else if (condition.kind == ConditionKind::cluster_network)
      set(CauseKind::network_failed, "it cannot take part in the cluster network",
          "Remove the cause on that machine; its agent keeps trying. While no job uses the network, `nomad "
          "network enable -range` chooses another range.");
    else if (condition.kind == ConditionKind::ports_blocked)
      set(CauseKind::ports_blocked, "its firewall closes ports of the ingress",
          "Open these ports in that machine's firewall, for example with `ufw allow PORT/tcp`.");
    else if (condition.kind == ConditionKind::resolver)
      set(CauseKind::resolver_down, "its DNS resolver does not answer",
          "Repair that name server, or name another in the machine's /etc/resolv.conf or in dns.recursors.");
    else
      continue;
    problem.severity = condition.severe ? Severity::critical : Severity::warning;
    problem.detail = condition.detail;
    problem.since = condition.since;
    if (const auto same = std::ranges::find(out, problem.cause, &Problem::cause); same == out.end()) {
      out.push_back(identified(std::move(problem)));
    } else {
      same->severity = std::max(same->severity, problem.severity);
      same->detail += "; " + problem.detail;
    }
  }
  return out;
}

}  // namespace core::health
