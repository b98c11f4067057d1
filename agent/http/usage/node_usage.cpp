// SPDX-License-Identifier: MPL-2.0
// /v1/client/usage: what one node has stored of its tasks and of itself.
#include "agent/client/usage/node_watch.h"
#include "agent/http/own_node.h"
#include "agent/http/streams.h"
#include "agent/http/usage/usage.h"

namespace agent::http {
namespace {

void answer_node_usage(const Call& call, const core::model::Node& node, core::usage::Report report) {
  keep_readable(report, call.asker());
  for (auto& task : report.tasks)
    for (auto& instance : task.instances) instance.node = node.name;
  const auto capacity = core::model::capacity(node);
  for (auto& machine : report.nodes) {
    machine.id = node.id.text;
    machine.name = node.name;
    machine.capacity = {.cpu = capacity.cpu, .memory_mb = capacity.memory_mb};
  }
  core::usage::finish_report(report);
  call.ok(core::usage::report_to_json(report));
}

void add_allocated(core::usage::Report& report, const core::model::Amount& allocated) {
  for (auto& machine : report.nodes)
    machine.allocated = {.cpu = allocated.cpu, .memory_mb = allocated.memory_mb};
}

}  // namespace

core::Result<core::usage::Range> usage_range(const Call& call) {
  const auto& query = call.request().query;
  if (query.has("at"))
    return core::invalid(
        "the query parameter \"at\" cannot be used with usage: give \"since\" and \"until\"");
  auto until = call.api().streams.loop.wall();
  if (const auto text = query.get("until")) {
    const auto time = core::parse_rfc3339(*text);
    if (!time.ok() || time->ns < core::limits::kUsageKept.count())
      return core::invalid("until must be a time such as 2026-11-22T14:05:00Z, not " + core::quoted(*text));
    until = *time;
  }
  TRY(const auto since, core::usage::parse_since(query.get("since").value_or("1h"), until));
  return core::usage::range_of(since, until);
}

void keep_readable(core::usage::Report& report, const Asker& asker) {
  std::erase_if(report.tasks, [&](const auto& task) { return !may(asker, Right::read_job, task.ns); });
  std::erase_if(report.routes, [&](const auto& one) { return !may(asker, Right::read_job, one.route.ns); });
  if (!may(asker, Right::node_read, "")) report.nodes.clear();
}

core::Status node_usage(const Call& asked) {
  core::usage::Question question;
  TRY(question.range, usage_range(asked));
  TRY(question.machine_points, bool_parameter(asked.request(), "points", true));
  TRY(question.only_routes, bool_parameter(asked.request(), "only_routes", false));
  question.ns = asked.ns();
  question.job = asked.request().query.get("job").value_or("");
  with_node(asked, [question](const Call& call, OwnNode& own) {
    if (own.watch == nullptr) return call.fail(501, "this node keeps no usage");
    own.watch->ask(question, [call, &own](core::Result<core::usage::Report> report) {
      if (!report.ok()) return call.fail(500, "cannot read the node's usage: " + report.error().detail);
      add_allocated(*report, own.watch->allocated());
      answer_node_usage(call, own.node.node(), std::move(*report));
    });
  });
  return core::ok_status();
}

}  // namespace agent::http
