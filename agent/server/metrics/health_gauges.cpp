// SPDX-License-Identifier: MPL-2.0
#include "agent/server/metrics/health_gauges.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/health/problem.h"
#include "core/model/alloc/job_health.h"
#include "core/model/stored_record.h"

namespace agent::server {

namespace model = core::model;

namespace {

void set_problem_gauges(core::metrics::GaugeSet& gauges, const model::StateView& view) {
  using core::health::Severity;
  std::map<Severity, std::size_t> counts{{Severity::warning, 0}, {Severity::critical, 0}};
  std::size_t listed = 0;
  view.each_record(model::RecordKind::problem, [&](const model::RecordPtr& record) {
    const auto* problem = model::contents_of<core::health::Problem>(*record);
    if (problem == nullptr) return;
    ++counts[problem->severity];
    if (++listed > core::limits::kJobsWithGaugesMax) return;
    gauges.set("nomad.nomad.problem",
               {{"kind", std::string(core::to_word(problem->kind))},
                {"namespace", problem->ns},
                {"name", problem->name},
                {"cause", std::string(core::to_word(problem->cause))},
                {"severity", std::string(core::to_word(problem->severity))}},
               1);
  });
  for (const auto& [severity, count] : counts)
    gauges.set("nomad.nomad.problems", {{"severity", std::string(core::to_word(severity))}}, count);
}

}  // namespace

void set_health_gauges(core::metrics::GaugeSet& gauges, const model::StateView& view,
                       const core::server::ClusterHealth& servers) {
  set_problem_gauges(gauges, view);
  gauges.set("nomad.nomad.autopilot.healthy", {}, servers.healthy);
  gauges.set("nomad.nomad.autopilot.failure_tolerance", {}, servers.failure_tolerance);

  std::map<model::NodeStatus, std::size_t> nodes{{model::NodeStatus::ready, 0}, {model::NodeStatus::down, 0}};
  view.each_node([&](const model::NodePtr& node) { ++nodes[node->status]; });
  for (const auto& [status, count] : nodes)
    gauges.set("nomad.nomad.nodes", {{"node_status", std::string(core::to_word(status))}}, count);

  std::vector<const model::JobHealth*> jobs;
  std::map<model::Health, std::size_t> counts;
  view.each_record(model::RecordKind::job_health, [&](const model::RecordPtr& record) {
    const auto* job = model::contents_of<model::JobHealth>(*record);
    if (job == nullptr || !job->parent_id.empty()) return;
    ++counts[job->health];
    if (job->health != model::Health::stopped) jobs.push_back(job);
  });
  for (const auto word : words(model::Health{}))
    gauges.set("nomad.nomad.job_health.jobs", {{"health", std::string(word)}},
               counts[*core::from_word<model::Health>(word)]);
  std::stable_partition(jobs.begin(), jobs.end(),
                        [](const auto* job) { return needs_attention(job->health); });
  jobs.resize(std::min(jobs.size(), core::limits::kJobsWithGaugesMax));
  for (const auto* job : jobs) {
    core::metrics::Labels labels{{"job", job->job_id.text}, {"namespace", job->ns}};
    gauges.set("nomad.nomad.job_health.ready", labels, job->ready);
    gauges.set("nomad.nomad.job_health.wanted", labels, job->wanted);
    gauges.set("nomad.nomad.job_health.failing_checks", labels, job->failing_checks);
    labels.push_back({"health", std::string(core::to_word(job->health))});
    gauges.set("nomad.nomad.job_health.needs_attention", labels, needs_attention(job->health));
  }
}

}  // namespace agent::server
