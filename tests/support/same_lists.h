// SPDX-License-Identifier: MPL-2.0
// Compares the lists from the state in memory with those from the database.
#pragma once

#include <string>
#include <vector>

#include "store/state/read/from_view.h"

namespace test {

// Follows the query's pages in both sources; the first difference, or "".
inline std::string list_difference(const core::model::StateView& view, store::Connection& db,
                                   core::server::Query query, std::size_t pages_max) {
  const auto shown = [](const core::Result<store::state::Answer>& answer) {
    if (!answer.ok()) return "error " + answer.error().detail;
    return "index " + std::to_string(answer->index.value) + (answer->found ? "" : ", missing") + ", next \"" +
           answer->next_token + "\": " + answer->json;
  };
  for (std::size_t page = 0; page < pages_max; ++page) {
    const auto stored = store::state::answer(db, query);
    const auto wanted = shown(stored), seen = shown(store::state::answer_from_view(view, query));
    if (seen != wanted)
      return std::string(query.info().name) + " of \"" + std::string(query.id()) + "\" in \"" + query.ns +
             "\", prefix \"" + query.prefix + "\", filter \"" + query.filter + "\", from \"" +
             query.next_token + "\"\nin memory: " + seen + "\nstored:    " + wanted;
    if (!stored.ok() || stored->next_token.empty()) break;
    query.next_token = stored->next_token;
  }
  return "";
}

// A query of each kind that the view answers: about everything, about something missing, and about the first
// `most` jobs, evaluations and deployments.
inline std::vector<core::server::Query> list_queries(const core::model::StateView& view, std::size_t most) {
  namespace cs = core::server;
  std::vector<cs::Query> out;
  const auto add = [&](cs::QueryRequest request, const std::string& ns = "*") {
    out.push_back({.request = std::move(request), .ns = ns});
  };
  for (const bool more : {false, true}) {
    add(cs::ListJobs{.meta = more});
    add(cs::ListNodes{.resources = more, .os = more});
    add(cs::ListAllocs{.resources = more, .task_states = !more});
    add(cs::ListEvals{.status = more ? "complete" : ""});
  }
  add(cs::ListDeployments{});
  std::vector<core::model::JobKey> jobs{{"default", {"missing"}}};
  std::vector<std::string> evals{"missing"}, deployments{"missing"};
  view.each_job([&](const core::model::JobPtr& job) {
    if (jobs.size() <= most) jobs.push_back(core::model::key(*job));
  });
  view.each_eval([&](const core::model::EvalPtr& eval) {
    if (evals.size() > most) return;
    evals.push_back(eval->id.text);
    if (!view.job(eval->job_key())) jobs.push_back(eval->job_key());  // a purged one
  });
  view.each_deployment([&](const core::model::DeploymentPtr& deployment) {
    if (deployments.size() <= most) deployments.push_back(deployment->id.text);
  });
  for (const auto& job : jobs) {
    for (const bool all : {false, true}) {
      add(cs::ListJobAllocs{.id = job.id.text, .all = all, .resources = all}, job.ns);
      add(cs::ListJobDeployments{.id = job.id.text, .all = all}, job.ns);
    }
    add(cs::ListJobEvals{job.id.text}, job.ns);
    add(cs::GetLatestDeployment{job.id.text}, job.ns);
    add(cs::ListEvals{.job = job.id.text}, job.ns);
  }
  for (const auto& id : evals) add(cs::ListEvalAllocs{.id = id});
  for (const auto& id : deployments) {
    add(cs::GetDeployment{id});
    add(cs::ListDeploymentAllocs{.id = id});
  }
  return out;
}

}  // namespace test
