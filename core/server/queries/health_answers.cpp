// SPDX-License-Identifier: MPL-2.0
// The health of jobs, and the nodes that may have their logs.
#include <set>

#include "core/base/json_members.h"
#include "core/filter/filter.h"
#include "core/health/leads.h"
#include "core/health/problems.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

// A list of verdicts reads about this many objects, and takes the stored verdicts of the remaining jobs.
constexpr std::size_t kHealthListWork = 10'000;

QueryAnswer answer_at(const model::StateView& view, std::string json) {
  QueryAnswer out;
  out.json = std::make_shared<const std::string>(std::move(json));
  out.index = std::max(view.index(), Index{1});
  return out;
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const GetJobHealth& request,
                                const Query& query) {
  const auto job = view.job({query.ns, JobId{request.id}});
  if (!job) return QueryAnswer{.json = nullptr, .index = view.index(), .next_token = {}};
  return answer_at(view, to_json(health::explain(view, *job, request.now)));
}

Result<QueryAnswer> view_answer(const model::StateView& view, const ListProblems&, const Query&) {
  json::Writer w;
  w.begin_array();
  for (const auto& problem : health::listed_problems(view)) encode(w, problem);
  w.end_array();
  return answer_at(view, w.take());
}

// Stored verdicts lag by a second and may contradict a read of one job, so only long lists use them.
Result<QueryAnswer> view_answer(const model::StateView& view, const ListJobHealth& request,
                                const Query& query) {
  std::optional<filter::Filter> filter;
  if (!query.filter.empty()) {
    TRY(filter, filter::Filter::parse(query.filter));
  }
  std::vector<model::JobPtr> jobs;
  view.each_job([&](const model::JobPtr& job) {
    if ((query.ns == "*" || job->ns == query.ns) && job->id.text.starts_with(query.prefix) &&
        (request.children || job->parent_id.empty()))
      jobs.push_back(job);
  });
  json::Writer w;
  w.begin_array();
  std::size_t work = 0;
  const auto health_of = [&](const model::Job& job) -> model::JobHealth {
    const auto* stored = work < kHealthListWork ? nullptr : model::stored_health(view, key(job));
    if (stored != nullptr && stored->job_modify_index == job.job_modify_index) return *stored;
    const auto verdict = health::judge(view, job, request.now);
    work += verdict.work;
    return static_cast<const model::JobHealth&>(verdict);
  };
  for (const auto& job : jobs) {
    const auto health = health_of(*job);
    TRY(const bool wanted, filter ? filter->matches(health) : Result<bool>(true));
    if (wanted) encode(w, health);
  }
  w.end_array();
  return answer_at(view, w.take());
}

Result<QueryAnswer> view_answer(const model::StateView& view, const ListJobNodes& request,
                                const Query& query) {
  const model::JobKey job{query.ns, JobId{request.id}};
  std::set<NodeId> nodes;
  const auto add = [&](const model::JobKey& key) {
    for (const auto& alloc : view.allocs_of(key))
      if (alloc->create_index.value >= request.from_index) nodes.insert(alloc->node_id);
  };
  add(job);
  view.each_child(job, [&](const model::JobPtr& child) { add(key(*child)); });
  if (request.others) {
    const auto own = std::exchange(nodes, {});
    view.each_node([&](const model::NodePtr& node) {
      if ((node->status == model::NodeStatus::ready || node->away()) && !own.contains(node->id))
        nodes.insert(node->id);
    });
  }
  if (nodes.empty() && !view.job(job))
    return QueryAnswer{.json = nullptr, .index = view.index(), .next_token = {}};
  json::Writer w;
  w.begin_object();
  for (const auto& id : nodes)
    if (const auto node = view.node(id)) {
      w.key(id.text);
      w.string(request.others && node->away() ? std::string() : node->name);  // no name: it cannot be asked
    }
  w.end_object();
  return answer_at(view, w.take());
}

}  // namespace core::server
