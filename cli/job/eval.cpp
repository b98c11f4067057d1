// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/eval.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/monitor.h"
#include "cli/common/web_page.h"

namespace cli {
namespace {

using core::model::Evaluation;

std::string failures_text(const Evaluation& eval) {
  return !eval.terminal() ? "N/A - In Progress" : eval.failed_groups.empty() ? "false" : "true";
}

void show(const Call& call, const Evaluation& eval) {
  std::vector<std::pair<std::string, std::string>> lines{
      {"ID", call.id(eval.id.text)},
      {"Create Time", call.time(eval.create_time)},
      {"Modify Time", call.time(eval.modify_time)},
      {"Status", std::string(core::to_word(eval.status))},
      {"Status Description",
       eval.status_description.empty() ? std::string(core::to_word(eval.status)) : eval.status_description},
      {"Type", eval.type},
      {"TriggeredBy", eval.triggered_by},
      {"Job ID", eval.job_id.text},
      {"Namespace", eval.ns}};
  if (!eval.node_id.empty()) lines.emplace_back("Node ID", call.id(eval.node_id.text));
  lines.emplace_back("Priority", std::to_string(eval.priority));
  lines.emplace_back("Placement Failures", failures_text(eval));
  if (eval.wait_until.at.set()) lines.emplace_back("Wait Until", absolute_time(eval.wait_until.at));
  lines.insert(lines.end(), {{"Previous Eval", call.id(eval.previous_eval.text)},
                             {"Next Eval", call.id(eval.next_eval.text)},
                             {"Blocked Eval", call.id(eval.blocked_eval.text)}});
  call.out(call.key_values(lines));
  if (eval.failed_groups.empty()) return;
  std::string text = "\nFailed Placements";
  for (const auto& [group, metric] : eval.failed_groups) {
    const auto failures = metric.coalesced_failures + 1;
    text += "\nTask Group \"" + group + "\" (failed to place " + std::to_string(failures) + " allocation" +
            (failures > 1 ? "s" : "") + "):";
    for (const auto& line : metric_lines(metric, "  ")) text += "\n" + line;
  }
  call.say(text);
  if (!eval.blocked_eval.empty())
    call.say("\nEvaluation \"" + call.id(eval.blocked_eval.text) +
             "\" waiting for additional capacity to place remainder");
}

core::Result<int> eval_status(Call& call) {
  constexpr auto kFailing = "Error querying evaluation";
  if (call.words.empty()) {
    if (!call.as_data()) return call.misused("This command takes one argument: <evaluation>");
    TRY(const auto all, call.get(kFailing, "/v1/evaluations"));
    return call.show_data(all.body.root());
  }
  const bool follow = call.has("monitor") || call.spelling == "eval-monitor";
  TRY(const auto id, call.resolve(follow ? "==> Error reading evaluation" : kFailing, kEvals));
  offer_page(call, "evaluations/" + path_id(id));
  if (follow)
    return monitor(call.context, call.api, id,
                   {.old = call.old, .whole_ids = call.has("verbose"), .deployment = false});
  TRY(const auto reply, call.get(kFailing, "/v1/evaluation/" + path_id(id)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto eval, call.shown<Evaluation>(kFailing, reply.body.root()));
  show(call, eval);
  return 0;
}

core::Result<int> eval_list(Call& call) {
  constexpr auto kFailing = "Error querying evaluations";
  auto parameters = call.choice();
  for (const auto* flag : {"job", "status"})
    if (call.has(flag)) parameters.emplace_back(flag, call.text(flag));
  TRY(const auto reply, call.page(kFailing, "/v1/evaluations", std::move(parameters)));
  offer_page(call, "evaluations");
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto evals, call.shown<std::vector<Evaluation>>(kFailing, reply.body.root()));
  if (evals.empty()) return call.out("No evals found"), 0;
  std::vector<Row> rows{
      {"ID", "Priority", "Triggered By", "Job ID", "Namespace", "Node ID", "Status", "Placement Failures"}};
  for (const auto& eval : evals)
    rows.push_back({call.id(eval.id.text), std::to_string(eval.priority), eval.triggered_by, eval.job_id.text,
                    eval.ns, call.id(eval.node_id.text), std::string(core::to_word(eval.status)),
                    failures_text(eval)});
  call.out(call.table(std::move(rows), {"Priority", "Namespace", "Node ID"}));
  return 0;
}

struct Deleted {
  std::uint64_t count = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Count", &Deleted::count);
  }
};

core::Result<int> eval_delete(Call& call) {
  constexpr auto kFailing = "Error deleting evaluations";
  const bool by_filter = call.has("filter");
  if (by_filter != call.words.empty())
    return call.misused("Name an evaluation, or select evaluations with -filter");
  std::string body;
  if (by_filter) {
    body = "{\"Filter\":" + core::to_json(call.text("filter")) + "}";
    if (!call.has("yes"))
      if (const auto end = unless_confirmed(
              call.context, "Are you sure you want to delete all evaluations that match the filter?",
              "Cancelling eval deletion"))
        return *end;
  } else {
    TRY(const auto id, call.resolve(kFailing, kEvals));
    body = "{\"EvalIDs\":[" + core::to_json(id) + "]}";
  }
  const auto reply = call.api.remove("/v1/evaluations", {}, {}, std::move(body));
  if (!reply.ok()) return core::within(kFailing, reply.error());
  TRY(const auto deleted, call.shown<Deleted>(kFailing, reply->body.root()));
  call.out("Successfully deleted " + std::to_string(deleted.count) +
           (deleted.count == 1 ? " evaluation" : " evaluations"));
  return 0;
}

}  // namespace

Commands eval_commands() {
  return {
      {{"eval delete",
        "Deletes evaluations",
        {"[evaluation]"},
        {option("filter", "expression", "Delete all evaluations that match this expression."),
         flag("yes", "Do not ask for confirmation.")},
        "Deletes one evaluation, or all evaluations that match a filter. Use this command to clear a backlog "
        "of pending evaluations. The scheduler must be "
        "paused: 'nomad operator scheduler set-config -pause-eval-broker=true'. Ended allocations of these "
        "evaluations stay until 'nomad system gc'."},
       eval_delete},
      {{"eval list",
        "Lists evaluations",
        {},
        {option("job", "id", "Only evaluations of this job."),
         option("status", "status", "Only evaluations with this status."), kFilter, kPerPage, kPageToken,
         kVerbose, kJson, kTemplate, kUi}},
       eval_list},
      {{"eval status",
        "Shows an evaluation",
        {"[evaluation]"},
        {flag("monitor", "Follow the evaluation until it is complete."), kVerbose, kJson, kTemplate, kUi},
        "Shows an evaluation and its placement failures. 'nomad eval-monitor' follows the evaluation. "
        "Without an evaluation, -json and -t print all evaluations.\n\nWith -monitor, exit code 2 means that "
        "some allocations could not be placed.",
        {"eval-monitor"},
        {"eval-status"}},
       eval_status}};
}

}  // namespace cli
