// SPDX-License-Identifier: MPL-2.0
#include "core/health/leads.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/feature.h"
#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/health/crashes.h"
#include "core/health/feature_table.h"
#include "core/health/problems.h"
#include "core/health/routes.h"
#include "core/model/alloc/task_clock.h"
#include "core/model/alloc/task_end.h"
#include "core/model/job/after.h"
#include "core/model/job/derived/children.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"
#include "core/sched/rules/text.h"

namespace core::health {
namespace {

// The texts in which a job may name the services of others.
std::string references_of(const model::Job& job) {
  std::string out;
  for (const auto& group : job.groups) {
    for (const auto& service : group.services) out += service.connect.raw().text;
    for (const auto& task : group.tasks) {
      for (const auto& file : task.templates) out += file.data;
      for (const auto& [name, value] : task.env) out += " " + value;
      for (const auto& [name, value] : task.config) out += value.text;
    }
  }
  return out;
}

// The words that the references have in quotes, or as the name of a service in DNS.
std::set<std::string_view> referenced_names(std::string_view references) {
  constexpr auto kNowhere = std::string_view::npos;
  constexpr std::string_view kLabelCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
  std::set<std::string_view> out;
  for (auto open = references.find('"'); open != kNowhere;) {
    const auto close = references.find('"', open + 1);
    if (close != kNowhere) out.insert(references.substr(open + 1, close - open - 1));
    open = close;
  }
  for (auto at = references.find(".service."); at != kNowhere; at = references.find(".service.", at + 1)) {
    const auto before = references.substr(0, at);
    const auto other = before.find_last_not_of(kLabelCharacters);
    out.insert(other == kNowhere ? before : before.substr(other + 1));
  }
  return out;
}

// A service of `provider` that is among the names. Empty if there is none.
std::string referenced_service(const std::set<std::string_view>& names, const model::Job& provider) {
  std::string found;
  const auto look = [&](const std::vector<model::Service>& services) {
    for (const auto& service : services)
      if (names.contains(service.name)) found = service.name;
  };
  for (const auto& group : provider.groups) {
    look(group.services);
    for (const auto& task : group.tasks) look(task.services);
  }
  return found;
}

// Whether a template of the job asks the cluster's own catalogue for a service that has no instance.
bool asks_for_absent_service(const model::StateView& view, const model::Job& job) {
  const auto references = references_of(job);
  for (auto at = references.find("nomadService"); at != std::string::npos;) {
    const auto end = references.find("}}", at);
    if (end == std::string::npos) break;
    // The name is the last argument, and may have a tag and a dot before it.
    const auto parts = ascii::fields(std::string_view(references).substr(at, end - at), "\"");
    if (parts.size() > 1) {
      const auto name = parts[parts.size() - 1 - parts.size() % 2];
      if (view.services_named(job.ns, name.substr(name.rfind('.') + 1)).empty()) return true;
    }
    at = references.find("nomadService", end);
  }
  return false;
}

class LeadSearch {
 public:
  LeadSearch(const model::StateView& view, const model::Job& job, Verdict& verdict, WallTime now)
      : view_(view), job_(job), verdict_(verdict), now_(now) {}

  void run() {
    if (job_.stop) return;
    if (verdict_.problem || !verdict_.causes.empty() || asks_for_absent_service(view_, job_))
      find_dependencies();
    if (std::ranges::find(verdict_.causes, CauseKind::unplaced, &Cause::kind) != verdict_.causes.end())
      find_closed_nodes();
    find_change();
    find_last_crash();
    find_next_attempt();
  }

 private:
  void add(LeadKind kind, std::string text, WallTime time = {}, std::string job = {}) {
    verdict_.leads.push_back({kind, std::move(text), {time}, std::move(job)});
  }

  bool is_unwell(const model::Job& other) const {
    const auto* health = model::stored_health(view_, key(other));
    return other.stop || (health != nullptr && (needs_attention(health->health) || is_empty(other)));
  }
  static bool is_empty(const model::Job& job) {
    return std::ranges::all_of(job.groups, [](const auto& group) { return group.count == 0; });
  }

  void add_dependency(const model::Job& other, const std::string& relation) {
    if (!named_.insert(other.id).second || named_.size() > limits::kHealthCausesMax) return;
    const auto* health = model::stored_health(view_, key(other));
    const auto fault = other.stop          ? "was stopped"
                       : is_empty(other)   ? "was scaled to 0"
                       : health != nullptr ? "is " + health_text(*health) + ": " + health->reason
                                           : "";
    const bool by_hand = other.stop || is_empty(other);
    add(LeadKind::dependency, std::format("job {}, {}, {}", other.id.text, relation, fault),
        by_hand || health == nullptr ? WallTime{} : health->since.at, by_hand ? other.id.text : "");
  }

  void find_dependencies() {
    constexpr const char* kAwaited = "which it names in `after`";
    for (const auto& text : model::awaited_by(job_)) {
      const auto awaited = model::read_awaited(text);
      if (!awaited.ok()) continue;
      const auto other = view_.job({job_.ns, awaited->job});
      // A job that has done its work may be gone.
      if (awaited->state == model::AwaitedState::complete && verdict_.health != model::Health::blocked)
        continue;
      if (!other)
        add(LeadKind::dependency,
            std::format("job {}, {}, was stopped and purged, or has never existed", awaited->job.text,
                        kAwaited),
            {}, awaited->job.text);
      else if (is_unwell(*other))
        add_dependency(*other, kAwaited);
    }
    const auto references = references_of(job_);
    const auto names = referenced_names(references);
    if (names.empty()) return;
    view_.each_job([&](const model::JobPtr& other) {
      if (other->ns != job_.ns || other->id == job_.id || other->ends()) return;
      if (const auto service = referenced_service(names, *other); !service.empty() && is_unwell(*other))
        add_dependency(*other, "whose service " + service + " it uses");
    });
  }

  // A node that is down is a problem of its own; one that somebody has closed is not.
  void find_closed_nodes() {
    std::size_t named = 0;
    view_.each_node([&](const model::NodePtr& node) {
      const auto has_node = [&](const std::string& wanted) {
        return sched::glob_match(wanted, node->datacenter);
      };
      if (node->away() || node->eligibility == model::Eligibility::eligible || !model::in_pool(job_, *node) ||
          std::ranges::none_of(job_.datacenters, has_node) || ++named > limits::kHealthCausesMax)
        return;
      add(LeadKind::dependency,
          std::format("node {}, in the job's datacenter and pool, {}", node->name,
                      node->drain ? "is being drained"
                                  : "is ineligible; to use it: nomad node eligibility -enable " +
                                        node->id.text.substr(0, 8)));
    });
  }

  void find_change() {
    model::DeploymentPtr failed;
    for (const auto& one : view_.deployments_of(key(job_)))
      if (one->status == model::DeploymentStatus::failed && one->job_create_index == job_.create_index &&
          one->job_version + 1 == job_.version)
        failed = one;
    if (failed)
      add(LeadKind::change,
          std::format("the deployment of version {} ended: {}", failed->job_version,
                      failed->status_description),
          failed->modify_time);
    auto problems = listed_route_problems(view_, job_);
    if (verdict_.problem) problems.push_back(&*verdict_.problem);
    if (std::ranges::any_of(problems,
                            [&](const Problem* one) { return follows_release(job_, one->since.at); }))
      add(LeadKind::change, std::format("version {} was submitted", job_.version), job_.submit_time,
          job_.id.text);
  }

  void find_last_crash() {
    Lead last{LeadKind::last_crash, ""};
    for (const auto& alloc : view_.allocs_of(key(job_))) {
      if (alloc->task_states.untroubled() || alloc->create_index < job_.create_index) continue;
      for (auto& [name, task] : model::by_leader_clock(alloc->task_states)) {
        const auto crashes = crashes_in(task, *alloc);
        if (crashes.empty() || crashes.front()->time <= last.time.at) continue;
        task.events.erase(crashes.front().base(), task.events.cend());
        last.time = {task.events.back().time};
        last.text = std::format("task {} of allocation {} on {}: {}", name, alloc->id.text.substr(0, 8),
                                alloc->node_name, model::end_of(task));
      }
    }
    if (!last.text.empty()) verdict_.leads.push_back(std::move(last));
  }

  void find_next_attempt() {
    for (const auto& cause : verdict_.causes)
      if (const auto alloc = cause.alloc.empty() ? nullptr : view_.alloc(cause.alloc);
          alloc && add_attempt(*alloc, cause.task))
        break;
    if (const auto launch = job_.periodic ? model::next_launch(job_, now_) : std::nullopt)
      add(LeadKind::next_attempt, "the next run is launched", *launch);
    if (verdict_.problem && verdict_.problem->cause == CauseKind::unplaced)
      add(LeadKind::next_attempt, "it is placed as soon as a node fits");
  }

  bool add_attempt(const model::Allocation& alloc, const std::string& name) {
    if (alloc.client_status == model::ClientStatus::failed) {
      if (!alloc.next_allocation->empty()) return false;
      const auto eval = alloc.followup_eval->empty() ? nullptr : view_.eval(*alloc.followup_eval);
      const auto evals = view_.evals_of(alloc.job_key());
      if (eval && !eval->terminal())
        add(LeadKind::next_attempt, "the allocation is replaced", eval->wait_until.at);
      else if (std::ranges::all_of(evals, &model::Evaluation::terminal))
        add(LeadKind::next_attempt,
            "none is planned for this allocation; to try again: nomad job eval -force-reschedule " +
                alloc.job_id.text);
      return true;
    }
    const auto task = model::by_leader_clock(alloc.task_states)[name];
    if (task.state != model::TaskStatus::pending || task.events.empty()) return false;
    const auto& last = task.events.back();
    const auto delay = last.details.find("start_delay");
    if (delay == last.details.end()) return false;
    const Duration wait(parse_integer<std::int64_t>(delay->second).value_or(0));
    add(LeadKind::next_attempt, "task " + name + " is restarted",
        last.time + std::clamp<Duration>(wait, Duration::zero(), 24h * 366));
    return true;
  }

  const model::StateView& view_;
  const model::Job& job_;
  Verdict& verdict_;
  WallTime now_;
  std::set<JobId> named_;
};

}  // namespace

Verdict explain(const model::StateView& view, const model::Job& job, WallTime now) {
  auto out = judge(view, job, now);
  if (const auto record = out.problem ? view.record({model::RecordKind::problem, out.problem->id}) : nullptr)
    if (const auto* listed = model::contents_of<Problem>(*record)) out.problem->since = listed->since;
  LeadSearch(view, job, out, now).run();
  call_hooks(&Feature::health, &FeatureTable::add_leads, view, job, now, out.leads);
  std::ranges::stable_sort(out.leads, {}, &Lead::kind);
  return out;
}

}  // namespace core::health
