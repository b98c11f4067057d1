// SPDX-License-Identifier: MPL-2.0
#include "agent/server/metrics/health_gauges.h"

#include <algorithm>
#include <utility>

#include "core/base/limits.h"
#include "core/health/problem.h"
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

void HealthGauges::count_nodes(const model::StateView& view) {
  const auto identity = view.nodes_identity();
  if (std::exchange(nodes_counted_, identity) == identity && identity) return;
  nodes_ = {{model::NodeStatus::ready, 0}, {model::NodeStatus::down, 0}};
  view.each_node([&](const model::NodePtr& node) { ++nodes_[node->status]; });
}

// The jobs that need attention are listed first.
void HealthGauges::count_jobs(const model::StateView& view) {
  if (std::exchange(records_counted_, view.records_index()) == view.records_index()) return;
  jobs_.clear();
  listed_.clear();
  std::vector<model::RecordPtr> others;
  view.each_record(model::RecordKind::job_health, [&](const model::RecordPtr& record) {
    const auto* job = model::contents_of<model::JobHealth>(*record);
    if (job == nullptr || !job->parent_id.empty()) return;
    ++jobs_[job->health];
    auto& list = needs_attention(job->health) ? listed_ : others;
    if (job->health != model::Health::stopped && list.size() < core::limits::kJobsWithGaugesMax)
      list.push_back(record);
  });
  listed_.insert(listed_.end(), others.begin(), others.end());
  listed_.resize(std::min(listed_.size(), core::limits::kJobsWithGaugesMax));
}

void HealthGauges::set(const model::StateView& view, const core::server::ClusterHealth& servers) {
  set_problem_gauges(gauges_, view);
  gauges_.set("nomad.nomad.autopilot.healthy", {}, servers.healthy);
  gauges_.set("nomad.nomad.autopilot.failure_tolerance", {}, servers.failure_tolerance);

  count_nodes(view);
  for (const auto& [status, count] : nodes_)
    gauges_.set("nomad.nomad.nodes", {{"node_status", std::string(core::to_word(status))}}, count);

  count_jobs(view);
  for (const auto word : words(model::Health{}))
    gauges_.set("nomad.nomad.job_health.jobs", {{"health", std::string(word)}},
                jobs_[*core::from_word<model::Health>(word)]);
  for (const auto& record : listed_) {
    const auto* job = model::contents_of<model::JobHealth>(*record);
    core::metrics::Labels labels{{"job", job->job_id.text}, {"namespace", job->ns}};
    gauges_.set("nomad.nomad.job_health.ready", labels, job->ready);
    gauges_.set("nomad.nomad.job_health.wanted", labels, job->wanted);
    gauges_.set("nomad.nomad.job_health.failing_checks", labels, job->failing_checks);
    labels.push_back({"health", std::string(core::to_word(job->health))});
    gauges_.set("nomad.nomad.job_health.needs_attention", labels, needs_attention(job->health));
  }
  gauges_.sweep();
}

void HealthGauges::clear() {
  gauges_.sweep();
  nodes_counted_.reset();
  records_counted_.reset();
  listed_.clear();
}

}  // namespace agent::server
