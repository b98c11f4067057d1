// SPDX-License-Identifier: MPL-2.0
#include "core/health/problems.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/limits.h"
#include "core/base/text/utf8.h"
#include "core/health/verdict.h"
#include "core/model/stored_record.h"

namespace core::health {

std::vector<Alert> problems_in(const model::StateView& view) {
  std::vector<Alert> out;
  std::map<std::string, model::NodePtr> away;
  view.each_node([&](const model::NodePtr& node) {
    if (node->away() && node->eligibility == model::Eligibility::eligible) away[node->name] = node;
  });
  if (!away.empty())  // a machine that was installed again has two nodes of one name
    view.each_node([&](const model::NodePtr& node) {
      if (!node->away()) away.erase(node->name);
    });
  for (const auto& [name, node] : away)
    out.push_back({.kind = AlertKind::node,
                   .name = name,
                   .summary = fmt::format("node {} in {} sends no heartbeats", name, node->datacenter),
                   .since = {node->status_updated_at}});
  view.each_record(model::RecordKind::job_health, [&](const model::RecordPtr& record) {
    const auto* job = model::contents_of<model::JobHealth>(*record);
    if (job == nullptr || !needs_attention(job->health) || !job->parent_id.empty()) return;
    out.push_back({.kind = AlertKind::job,
                   .ns = job->ns,
                   .name = job->job_id.text,
                   .summary = fmt::format("job {}{}: {}", job->job_id.text,
                                          job->ns == "default" ? "" : " in " + job->ns, health_text(*job)),
                   .since = job->since,
                   .follows_node = job->node_lost});
  });
  return out;
}

std::string describe(const Alert& problem, const model::StateView& view, WallTime now) {
  const auto job = problem.kind == AlertKind::job ? view.job({problem.ns, {problem.name}}) : nullptr;
  if (!job) return problem.text;
  std::vector<std::string> lines;
  for (const auto& cause : judge(view, *job, now).causes) {
    lines.push_back(utf8::repaired(cause_text(cause).substr(0, limits::kAlertCauseBytesMax)));
    if (cause.template_change)
      lines.back() += fmt::format(", after a change of {}", fmt::join(cause.template_change->sources, ", "));
  }
  // A crash loop may be between two crashes by now.
  if (const auto* stored = model::stored_health(view, key(*job)); lines.empty() && stored != nullptr)
    return stored->reason;
  return fmt::format("{}", fmt::join(lines, "\n"));
}

std::vector<Silence> silences_in(const model::StateView& view) {
  std::vector<Silence> out;
  view.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) {
    if (const auto* silence = model::contents_of<Silence>(*record)) out.push_back(*silence);
  });
  return out;
}

}  // namespace core::health
