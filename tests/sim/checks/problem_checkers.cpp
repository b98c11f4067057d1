// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/problem_checkers.h"

#include <set>

#include "core/health/problems.h"

namespace sim {

std::string check_problems(const core::model::StateView& state, core::WallTime now) {
  using core::health::CauseKind;
  std::set<std::string> down, up, listed;
  std::set<core::model::JobKey> jobs;
  state.each_node([&](const core::model::NodePtr& node) {
    if (!node->away() || node->eligibility != core::model::Eligibility::eligible)
      up.insert(node->name);
    else
      down.insert(node->name);
  });
  for (const auto& problem : core::health::listed_problems(state)) {
    if (problem.cause == CauseKind::node_down) listed.insert(problem.name);
    if (problem.cause == CauseKind::node_down && !down.contains(problem.name))
      return "I27: " + problem.id + " is listed, and the node is not down";
    if (problem.kind != core::health::ObjectKind::job) continue;
    const auto job = state.job({problem.ns, {problem.name}});
    if (!job || job->stop) return "I27: " + problem.id + " is listed, and the job is gone or stopped";
    jobs.insert(key(*job));
  }
  for (const auto& name : down)
    if (!listed.contains(name) && !up.contains(name)) return "I27: node " + name + " is down, and not listed";
  std::string breach;
  state.each_job([&](const core::model::JobPtr& job) {
    if (job->ends() || job->everywhere() || jobs.contains(key(*job))) return;
    const auto problem = core::health::judge(state, *job, now).problem;
    if (problem && problem->cause == CauseKind::unplaced) breach = "I27: " + problem->id + " is not listed";
  });
  return breach;
}

}  // namespace sim
