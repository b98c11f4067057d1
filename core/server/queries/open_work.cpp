// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/open_work.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/join.h"
#include "core/model/alloc/migration.h"
#include "core/model/settings/restore_roll.h"
#include "core/procedures/adapters.h"
#include "core/server/feature_table.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

std::string eval_wait(const model::Evaluation& eval) {
  if (eval.status == model::EvalStatus::pending)
    return eval.wait_until.at.set() ? "is due at " + format_rfc3339(eval.wait_until.at) : "is pending";
  std::vector<std::string> causes;
  for (const auto& [group, metric] : eval.failed_groups)
    causes.push_back(std::format("group {}: {}", group, model::failure_text(metric)));
  for (const auto& [group, awaited] : eval.waits_for)
    causes.push_back(std::format("group {}: waiting for {}", group, join(awaited, ", ")));
  return causes.empty() ? "is blocked" : "is blocked: " + join(causes, "; ");
}

void add_open_alloc(const model::Allocation& alloc, std::string_view doing, OpenWork& work) {
  work.add(
      {"allocation", alloc.id.text, alloc.ns, alloc.job_id.text,
       std::format("allocation {:.8} ({}) {} on {}", alloc.id.text, alloc.name, doing, alloc.node_name)});
}

// An allocation counts as running once one of its tasks does, such as a prestart task.
bool has_task_to_start(const model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr || group->tasks.size() < 2 || alloc.task_states.untroubled()) return false;
  const auto states = alloc.task_states.unpack();
  return std::ranges::any_of(group->tasks, [&](const model::Task& task) {
    const auto state = states.find(task.name);
    return state != states.end() && state->second.state == model::TaskStatus::pending &&
           !(task.lifecycle && task.lifecycle->hook == model::LifecycleHook::poststop);
  });
}

// Empty if nothing is left to do. `ends`: it is meant to finish.
std::string_view open_step(const model::Allocation& alloc, bool ends) {
  if (alloc.server_terminal()) return "stops";
  if (alloc.client_status == model::ClientStatus::pending) return "starts";
  if (ends) return "runs";
  if (alloc.client_status != model::ClientStatus::running) return "";
  if (has_task_to_start(alloc)) return "starts";
  return alloc.deployment_id->empty() && model::awaits_verdict(alloc) ? "has yet to become healthy" : "";
}

// `ends`: its allocations are meant to finish.
void add_work_of_job(const model::JobKey& job, bool ends, OpenWork& work) {
  if (work.full()) return;
  for (const auto& one : work.view.deployments_of(job))
    if (one->active())
      work.add({"deployment", one->id.text, job.ns, job.id.text,
                std::format("version {} of {}: {}", one->job_version, job.id.text, one->status_description)});
  for (const auto& eval : work.view.evals_of(job))
    if (!eval->terminal())
      work.add({"evaluation", eval->id.text, job.ns, job.id.text,
                std::format("evaluation {:.8} of {} {}", eval->id.text, job.id.text, eval_wait(*eval))});
  work.view.each_brief_of(job, [&](const model::AllocBrief& alloc) {
    if (alloc.client_terminal() || work.full()) return;
    const auto& whole = alloc.read();
    if (const auto step = open_step(whole, ends); !step.empty()) add_open_alloc(whole, step, work);
  });
}

void add_work_of_jobs(OpenWork& work) {
  const auto add = [&](const model::JobPtr& job) { add_work_of_job(key(*job), job->ends(), work); };
  if (work.job) {
    const auto job = work.view.job(*work.job);
    add_work_of_job(*work.job, job && job->ends(), work);
    return work.view.each_child(*work.job, add);
  }
  work.view.each_job(add);
  // What is left of jobs that were purged.
  std::set<model::JobKey> purged;
  const auto note = [&](model::JobKey job) {
    if (!work.view.job(job)) purged.insert(std::move(job));
  };
  work.view.each_eval([&](const model::EvalPtr& eval) {
    if (!eval->terminal()) note(eval->job_key());
  });
  work.view.each_stopping_node([&](const NodeId& node) {
    for (const auto& alloc : work.view.stopping_on(node)) note(alloc->job_key());
  });
  for (const auto& job : purged) add_work_of_job(job, false, work);
}

void add_work_of_nodes(OpenWork& work) {
  work.view.each_node([&](const model::NodePtr& node) {
    if (!work.job && (node->drain || node->status == model::NodeStatus::initializing))
      work.add({.kind = "node",
                .id = node->id.text,
                .text = std::format("node {} {}", node->name, node->drain ? "drains" : "starts")});
    if (!work.job || !node->drain) return;
    for (const auto& alloc : work.view.pick_on(node->id, model::is_live))
      if (work.is_about(alloc->job_key())) add_open_alloc(*alloc, "is being drained", work);
  });
  if (!work.job && work.view.record(model::kRestoreRollRecord))
    work.add({.kind = "restore", .id = {}, .text = "nodes have yet to report after the restore"});
}

void add_open_procedures(OpenWork& work) {
  procedures::each_procedure_record(work.view, [&](const model::RecordPtr& record) {
    const auto one = procedures::active_in(*record);
    if (!one) return;
    const bool of_job = procedures::is_about_job(one->kind);
    if (of_job ? work.is_about({one->ns, {one->subject}}) : work.is_about_volume(one->ns, one->subject))
      work.add({"procedure", one->id, one->ns, of_job ? one->subject : "",
                std::format("{}: {}", one->title, one->row().text)});
  });
}

}  // namespace

bool OpenWork::is_about_volume(const std::string& ns, const std::string& name) const {
  if (!job) return true;
  const auto stored = job->ns == ns ? view.job(*job) : nullptr;
  return stored && std::ranges::any_of(stored->groups, [&](const auto& group) {
           return model::asks_for_volume(group, name);
         });
}

void OpenWork::add(OpenItem item) {
  found_.more = found_.open.size() == limits::kOpenItemsMax;
  if (!found_.more) found_.open.push_back(std::move(item));
}

Settlement settlement(const model::StateView& view, std::optional<model::JobKey> job, Index since) {
  OpenWork work(view, std::move(job));
  if (view.index() < since)
    work.add({.kind = "index", .id = to_string(since), .text = "the state has not reached that index"});
  add_open_procedures(work);
  call_hooks(&Feature::server, &FeatureTable::add_open_work, work);
  add_work_of_nodes(work);
  add_work_of_jobs(work);
  auto out = std::move(work).take();
  out.settled = out.open.empty();
  out.index = view.index();
  return out;
}

// A blocking query ends when the answer's index has risen. That is 0 while something is open.
Result<QueryAnswer> view_answer(const model::StateView& view, const Settle& request, const Query& query) {
  std::optional<model::JobKey> job;
  if (!request.id.empty()) job = {query.ns, JobId{request.id}};
  const auto found = settlement(view, job, request.since);
  const bool is_unknown = found.settled && job && !view.job(*job) && view.evals_of(*job).empty();
  return QueryAnswer{.json = is_unknown ? nullptr : std::make_shared<const std::string>(to_json(found)),
                     .index = found.settled ? std::max(found.index, Settle::kBlocks.next()) : Index{},
                     .next_token = {}};
}

}  // namespace core::server
