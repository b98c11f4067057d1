// SPDX-License-Identifier: MPL-2.0
#include "cli/common/monitor.h"

#include <algorithm>
#include <cstdio>
#include <map>

#include "cli/common/alloc_stub.h"
#include "cli/common/deployment_text.h"
#include "cli/common/waiting_text.h"
#include "core/api/v0/failed_placement.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/model/alloc/deployment.h"

namespace cli {
namespace {

using core::model::EvalStatus;
using core::model::Evaluation;

// The timeout of each blocking query; Nomad's monitor polls once a second.
constexpr const char* kWait = "1s";

struct Remedies {
  std::map<std::string, std::vector<std::string>> by_group;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Remedies", &Remedies::by_group);
  }
};

// An evaluation does not say what would help; a plan of its job does. Who may not plan it gets nothing.
Remedies remedies_for(const Api& api, const Evaluation& eval) {
  const auto path = "/v1/job/" + path_id(eval.job_id.text);
  const auto job = api.get(path, {{"namespace", eval.ns}});
  if (!job.ok()) return {};
  const auto plan = api.put(path + "/plan", "{\"Job\":" + std::string(job->body.root().text()) + "}",
                            {{"namespace", eval.ns}});
  Remedies out;
  return plan.ok() && decode_shown(plan->body.root(), out).ok() ? out : Remedies{};
}

class Monitor {
 public:
  Monitor(const Context& context, const Api& api, MonitorOptions options)
      : context_(context), api_(api), options_(std::move(options)) {}

  int follow(std::string id) {
    for (;;) {
      begin(id);
      const int code = until_done(id);
      if (code == 0 && !options_.old && options_.deployment && !eval_.deployment_id.empty())
        return follow_deployment(context_, api_, eval_.deployment_id.text, options_.whole_ids,
                                 options_.watch);
      // An update may make room as it goes. If it does not, the exit code still says that room was lacking.
      if (code == 2 && !options_.old && options_.deployment && replaces_a_version())
        return follow_deployment(context_, api_, eval_.deployment_id.text, options_.whole_ids,
                                 options_.watch) == 0
                   ? 0
                   : 2;
      if (code == 1 || eval_.next_eval.empty()) return code;
      id = eval_.next_eval.text;
      info("Monitoring next evaluation " + shown(id) + " in " + core::format_duration(next_wait(id)));
    }
  }

 private:
  void info(const std::string& text) const { say("==> ", text); }
  void detail(const std::string& text) const { say("    ", text); }
  // On a terminal, long lines are wrapped and indented.
  void say(std::string_view before, std::string_view text) const {
    auto line = std::string(before) + std::string(text);
    const auto indent = line.find_first_not_of(" =>*") + 2;
    if (context_.columns <= 2 * indent || line.size() <= context_.columns) return context_.ui.out(line);
    auto rest = wrapped(std::string_view(line).substr(indent - 2), context_.columns - indent);
    line.resize(indent - 2);
    for (const char c : rest) {
      line += c;
      if (c == '\n') line.append(indent, ' ');
    }
    context_.ui.out(line);
  }
  int error(const std::string& text) const {
    return context_.ui.err(fitted("==> " + text, context_.columns)), 1;
  }
  std::string shown(std::string_view id) const {
    return core::quoted(shown_id(id, options_.old || options_.whole_ids));
  }

  // Whether the evaluation belongs to a deployment, and allocations of an earlier version of the job still
  // run.
  bool replaces_a_version() const {
    if (eval_.deployment_id.empty()) return false;
    const auto reply =
        api_.get("/v1/job/" + path_id(eval_.job_id.text) + "/allocations", {{"namespace", eval_.ns}});
    std::vector<AllocStub> allocs;
    if (!reply.ok() || !decode_shown(reply->body.root(), allocs).ok()) return false;
    const auto found = api_.get("/v1/deployment/" + path_id(eval_.deployment_id.text));
    core::model::Deployment deployment;
    if (!found.ok() || !decode_shown(found->body.root(), deployment).ok()) return false;
    return std::ranges::any_of(allocs, [&](const AllocStub& alloc) {
      return alloc.job_version < deployment.job_version && alloc.client_status == "running";
    });
  }

  void begin(const std::string& id) {
    eval_ = {};
    known_.clear();
    info("Monitoring evaluation " + shown(id));
  }

  int until_done(const std::string& id) {
    std::uint64_t index = 0;
    for (;;) {
      Api::Parameters wait;
      if (index > 0) wait = {{"index", std::to_string(index)}, {"wait", kWait}};
      auto reply = api_.get("/v1/evaluation/" + path_id(id), wait);
      if (!reply.ok()) return error("Error reading evaluation: " + reply.error().detail);
      index = reply->index;
      Evaluation eval;
      if (auto decoded = decode_shown(reply->body.root(), eval); !decoded.ok())
        return error("Error reading evaluation: " + decoded.error().detail);
      if (const int code = show(std::move(eval)); code != 0) return code;
      if (eval_.terminal()) return finish();
    }
  }

  int show(Evaluation eval) {
    if (eval_.node_id.empty() && !eval.node_id.empty())
      detail("Evaluation triggered by node " + shown(eval.node_id.text));
    if (eval_.job_id.empty() && !eval.job_id.empty())
      detail("Evaluation triggered by job " + core::quoted(eval.job_id.text));
    if (!options_.old && eval_.deployment_id.empty() && !eval.deployment_id.empty())
      detail("Evaluation within deployment: " + shown(eval.deployment_id.text));
    auto allocs = api_.get("/v1/evaluation/" + path_id(eval.id.text) + "/allocations");
    if (!allocs.ok()) return error("Error reading allocations: " + allocs.error().detail);
    std::vector<AllocStub> list;
    if (!allocs->body.root().is_null())
      if (auto decoded = decode_shown(allocs->body.root(), list); !decoded.ok())
        return error("Error reading allocations: " + decoded.error().detail);
    for (const auto& alloc : list)
      if (!alloc.failed_placement()) show_alloc(alloc, eval);
    if (options_.old && eval_.failed_groups.empty()) show_unplaced(eval);
    if (eval.status != eval_.status && eval.status != EvalStatus::pending)
      detail("Evaluation status changed: " + core::quoted(core::to_word(eval_.status)) + " -> " +
             core::quoted(core::to_word(eval.status)));
    eval_ = std::move(eval);
    return 0;
  }

  void show_alloc(const AllocStub& alloc, const Evaluation& eval) {
    const auto [known, fresh] = known_.try_emplace(alloc.id, alloc.client_status);
    const auto where = ": node " + shown(alloc.node_id) + ", group " + core::quoted(alloc.task_group);
    if (fresh) {
      if (alloc.create_index < eval.create_index)
        detail("Allocation " + shown(alloc.id.text) + " modified" + where);
      else if (alloc.desired_status == "run")
        detail("Allocation " + shown(alloc.id.text) + " created" + where);
      return;
    }
    if (known->second == alloc.client_status) return;
    auto line = "Allocation " + shown(alloc.id.text) + " status changed: " + core::quoted(known->second) +
                " -> " + core::quoted(alloc.client_status);
    if (!alloc.client_description.empty()) line += " (" + alloc.client_description + ")";
    detail(line);
    known->second = alloc.client_status;
  }

  // The groups that could not be placed. v0.1.2 shows a failed allocation for them instead.
  void show_unplaced(const Evaluation& eval) const {
    std::size_t rank = 0;
    for (const auto& [group, metric] : eval.failed_groups) {
      if (rank == core::limits::kFailedPlacementsMax) return;
      detail("Scheduling error for group " + core::quoted(group) + " (failed to find a node for placement)");
      for (const auto& line :
           placement_lines(core::model::failed_placement_id(eval.id, rank++), "failed", metric))
        detail(line);
    }
  }

  int finish() {
    auto text = "Evaluation " + shown(eval_.id.text) + " finished with status " +
                core::quoted(core::to_word(eval_.status));
    if (eval_.failed_groups.empty()) {
      info(text);
      for (const auto& line : waiting_lines(api_, eval_.ns, eval_.waits_for)) detail(line);
      return 0;
    }
    if (options_.old) return info(text), 2;
    info(text + " but failed to place all allocations:");
    auto remedies = remedies_for(api_, eval_).by_group;
    for (const auto& [group, metric] : eval_.failed_groups) {
      const auto failures = metric.coalesced_failures + 1;
      detail("Task Group " + core::quoted(group) + " (failed to place " + std::to_string(failures) +
             " allocation" + (failures > 1 ? "s" : "") + "):");
      for (const auto& line : metric_lines(metric, "  ")) detail(line);
      for (const auto& remedy : remedies[group]) detail("  Would help: " + remedy);
    }
    if (!eval_.blocked_eval.empty())
      detail("Evaluation " + shown(eval_.blocked_eval.text) +
             " waiting for additional capacity to place remainder");
    return 2;
  }

  core::Duration next_wait(const std::string& id) const {
    const auto next = api_.get("/v1/evaluation/" + path_id(id));
    Evaluation eval;
    if (next.ok() && decode_shown(next->body.root(), eval).ok()) return eval.wait;
    return {};
  }

  const Context& context_;
  const Api& api_;
  MonitorOptions options_;
  Evaluation eval_;
  std::map<core::AllocId, std::string> known_;  // client statuses
};

}  // namespace

std::vector<std::string> placement_lines(const core::AllocId& id, std::string_view client_status,
                                         const core::model::AllocMetric& metric) {
  const auto count = [](std::int64_t n) { return std::to_string(n); };
  std::vector<std::string> lines{"Allocation " + core::quoted(id.text) + " status " +
                                 core::quoted(client_status) + " (" + count(metric.nodes_filtered) + "/" +
                                 count(metric.nodes_evaluated) + " nodes filtered)"};
  const auto bullet = [&](const std::string& text) { lines.push_back("  * " + text); };
  if (metric.nodes_evaluated == 0) bullet("No nodes were eligible for evaluation");
  for (const auto& [name, n] : metric.class_filtered)
    bullet("Class " + core::quoted(name) + " filtered " + count(n) + " nodes");
  for (const auto& [name, n] : metric.constraint_filtered)
    bullet("Constraint " + core::quoted(name) + " filtered " + count(n) + " nodes");
  if (metric.nodes_exhausted > 0)
    bullet("Resources exhausted on " + count(metric.nodes_exhausted) + " nodes");
  for (const auto& [name, n] : metric.class_exhausted)
    bullet("Class " + core::quoted(name) + " exhausted on " + count(n) + " nodes");
  for (const auto& [name, n] : metric.dimension_exhausted)
    bullet("Dimension " + core::quoted(name) + " exhausted on " + count(n) + " nodes");
  for (const auto& [name, score] : metric.scores) {
    char text[64];
    std::snprintf(text, sizeof text, "%f", score);
    bullet("Score " + core::quoted(name) + " = " + text);
  }
  return lines;
}

std::vector<std::string> metric_lines(const core::model::AllocMetric& metric, std::string_view indent) {
  std::vector<std::string> lines;
  const auto add = [&](const std::string& text) { lines.push_back(std::string(indent) + "* " + text); };
  const auto counted = [&](const std::string& what, const std::map<std::string, std::int64_t>& counts,
                           const char* tail) {
    for (const auto& [name, count] : counts)
      add(what + " " + core::quoted(name) + tail + std::to_string(count) + " nodes");
  };
  if (metric.nodes_evaluated == 0) add("No nodes were eligible for evaluation");
  for (const auto& [datacenter, count] : metric.nodes_available)
    if (count == 0) add("No nodes are available in datacenter " + core::quoted(datacenter));
  for (const auto& [name, count] : metric.class_filtered)
    add("Class " + core::quoted(name) + ": " + std::to_string(count) + " nodes excluded by filter");
  for (const auto& [name, count] : metric.constraint_filtered)
    add("Constraint " + core::quoted(name) + ": " + std::to_string(count) + " nodes excluded by filter");
  if (metric.nodes_exhausted > 0)
    add("Resources exhausted on " + std::to_string(metric.nodes_exhausted) + " nodes");
  counted("Class", metric.class_exhausted, " exhausted on ");
  counted("Dimension", metric.dimension_exhausted, " exhausted on ");
  return lines;
}

int monitor(const Context& context, const Api& api, std::string eval_id, MonitorOptions options) {
  return Monitor(context, api, std::move(options)).follow(std::move(eval_id));
}

}  // namespace cli
